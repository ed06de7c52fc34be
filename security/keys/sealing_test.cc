#include "security/keys/sealing.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

TEST(SealingTest, OnlyTheSameSecretOpensUnchangedBytes) {
  for (const std::string plain : {"", "text"}) {
    const std::string sealed = Seal("one", plain);
    EXPECT_NE(sealed, Seal("one", plain));
    EXPECT_EQ(Unseal("one", sealed), plain);
    EXPECT_FALSE(Unseal("two", sealed));
    for (size_t i = 0; i < sealed.size(); ++i) {
      std::string changed = sealed;
      ++changed[i];
      EXPECT_FALSE(Unseal("one", changed));
      EXPECT_FALSE(Unseal("one", sealed.substr(0, i)));
    }
  }
}

}  // namespace
}  // namespace quorate
