#include "proto/rpc/grpc_credentials.h"

#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <functional>
#include <string>
#include <vector>

#include "security/tls/library_contexts.h"
#include "security/tls/node_uri.h"

namespace quorate {
namespace {

namespace tls = grpc::experimental;

constexpr unsigned kReadFilesAgainS = 1;

// Lets in who has a node's certificate. Which host a node runs on does not matter.
class NodesAlone final : public tls::ExternalCertificateVerifier {
 public:
  bool Verify(tls::TlsCustomVerificationCheckRequest* request, std::function<void(grpc::Status)>,
              grpc::Status* result) override {
    std::vector<std::string> uris;
    for (const grpc::string_ref& uri : request->uri_names()) {
      uris.emplace_back(uri.data(), uri.size());
    }
    const bool is_node = NodeIn(uris) != kNoNode;
    *result = is_node ? grpc::Status::OK
                      : grpc::Status(grpc::StatusCode::UNAUTHENTICATED,
                                     "the certificate is not that of a node");
    return true;  // done
  }
  void Cancel(tls::TlsCustomVerificationCheckRequest*) override {}
};

std::shared_ptr<tls::CertificateProviderInterface> ProviderOf(const RpcCertificates& certificates) {
  if (!certificates.are_files) {
    const tls::IdentityKeyCertPair own{certificates.key, certificates.key};
    return std::make_shared<tls::StaticDataCertificateProvider>(certificates.authorities,
                                                                std::vector{own});
  }
  return std::make_shared<tls::FileWatcherCertificateProvider>(
      certificates.key, certificates.key, certificates.authorities, kReadFilesAgainS);
}

void LetInNodesAlone(tls::TlsCredentialsOptions* options) {
  ConfigureLibraryContexts();
  options->watch_identity_key_cert_pairs();
  options->watch_root_certs();
  options->set_certificate_verifier(tls::ExternalCertificateVerifier::Create<NodesAlone>());
  options->set_check_call_host(false);
}

}  // namespace

std::shared_ptr<grpc::ServerCredentials> ServerCredentialsOf(const RpcCertificates& certificates) {
  if (!certificates.in_use()) return grpc::InsecureServerCredentials();
  tls::TlsServerCredentialsOptions options(ProviderOf(certificates));
  LetInNodesAlone(&options);
  options.set_cert_request_type(GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY);
  return tls::TlsServerCredentials(options);
}

std::shared_ptr<grpc::ChannelCredentials> ChannelCredentialsOf(
    const RpcCertificates& certificates) {
  if (!certificates.in_use()) return grpc::InsecureChannelCredentials();
  tls::TlsChannelCredentialsOptions options;
  options.set_certificate_provider(ProviderOf(certificates));
  LetInNodesAlone(&options);
  return tls::TlsCredentials(options);
}

NodeId CallerOf(const grpc::ServerContextBase& context) {
  std::vector<std::string> uris;
  for (const grpc::string_ref& uri :
       context.auth_context()->FindPropertyValues(GRPC_PEER_URI_PROPERTY_NAME)) {
    uris.emplace_back(uri.data(), uri.size());
  }
  return NodeIn(uris);
}

}  // namespace quorate
