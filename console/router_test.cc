#include "console/router.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

class RouterTest : public ::testing::Test {
 protected:
  RouterTest() {
    for (const std::string path : {"/livez", "/topics/", "/topics/a"}) {
      router.Add(path,
                 [path](const HttpMessage&, HttpServer::Reply reply) { reply({.body = path}); });
    }
  }
  HttpResponse Ask(const std::string& target, const std::string& method = "GET") {
    HttpMessage request;
    request.method = method;
    request.target = target;
    HttpResponse answer;
    router.Handle(request, [&answer](HttpResponse response) { answer = std::move(response); });
    return answer;
  }
  Router router;
};

TEST_F(RouterTest, FindsThePageWithTheLongestPath) {
  EXPECT_EQ(Ask("/livez?verbose").body, "/livez");
  EXPECT_EQ(Ask("/topics/a").body, "/topics/a");
  EXPECT_EQ(Ask("/topics/b/3").body, "/topics/");
}

TEST_F(RouterTest, SaysWhatThereIsInsteadOfAnUnknownPage) {
  for (const char* const target : {"/", "/livez/x", "/topics", "", "*"}) {
    const HttpResponse answer = Ask(target);
    EXPECT_EQ(answer.status, 404) << target;
    EXPECT_NE(answer.body.find("/livez"), std::string::npos);
  }
}

TEST_F(RouterTest, OnlyReads) {
  EXPECT_EQ(Ask("/livez", "POST").status, 405);
  const HttpResponse head = Ask("/livez", "HEAD");
  EXPECT_EQ(head.status, 200);
  EXPECT_EQ(head.body, "");
}

}  // namespace
}  // namespace quorate
