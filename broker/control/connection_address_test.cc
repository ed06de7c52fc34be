#include "broker/control/connection_address.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

ConnectionAddress InContainer(bool has_configured_host = false) {
  const std::string none(32, '0');
  const auto route = [&](const std::string& start, const char* bits, const std::string& gateway) {
    return start + none.substr(4) + " " + bits + " " + none + " 00 " + gateway + " 00000100 eth0\n";
  };
  return {LocalRoutes::Parse("Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\n"
                             "eth0\t00000000\t010012AC\t0003\t0\t0\t0\t00000000\n"
                             "eth0\t000012AC\t00000000\t0001\t0\t0\t0\t00F0FFFF\n"
                             "eth1\t0007A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\n",
                             route("fd00", "40", none) + route("fe80", "40", none) +
                                 route("0000", "00", none) +
                                 route("0000", "00", "fd00" + none.substr(5) + "1")),
          has_configured_host};
}

TEST(ConnectionAddressTest, ANeighbourGetsTheAddressThatItConnectedTo) {
  for (const bool configured : {false, true}) {
    const ConnectionAddress rule = InContainer(configured);
    EXPECT_EQ(rule.HostFor({"172.18.15.200"}, {"172.18.0.2"}), "172.18.0.2");
    EXPECT_EQ(rule.HostFor({"192.168.7.9"}, {"192.168.7.3"}), "192.168.7.3");
    EXPECT_EQ(rule.HostFor({"fd00::3"}, {"fd00::2"}), "fd00::2");
  }
}

TEST(ConnectionAddressTest, APublishedPortIsOnLocalhostUnlessConfigured) {
  for (const char* peer : {"172.18.0.1", "172.18.0.2", "fd00::1"}) {
    EXPECT_EQ(InContainer().HostFor({peer}, {"172.18.0.2"}), "localhost") << peer;
    EXPECT_EQ(InContainer(true).HostFor({peer}, {"172.18.0.2"}), "") << peer;
  }
}

TEST(ConnectionAddressTest, OtherClientsGetTheAdvertisedHost) {
  for (const char* peer : {"172.18.16.1", "192.168.65.1", "2001:db8::1", "fe80::9", "name", ""})
    EXPECT_EQ(InContainer().HostFor({peer}, {"172.18.0.2"}), "") << peer;
}

TEST(ConnectionAddressTest, OtherTextsHaveNoRoutes) {
  const LocalRoutes routes = LocalRoutes::Parse("a b c d e f g h\n\n00", "00 00 00 00 00");
  EXPECT_TRUE(routes.networks.empty());
  EXPECT_TRUE(routes.gateways.empty());
}

}  // namespace
}  // namespace quorate
