#include "broker/schemas/schema_coordinator.h"

#include <memory>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

void SchemaCoordinator::OnImage() {
  if (!IsOwnedByRegistry(*env_.images->image(), kSchemasTopic)) return Close();
  if (log_) return;
  const auto reload = [this] {
    env_.loop->Post(guard_.Wrap([this] {
      Close();
      OnImage();
    }));
  };
  log_.emplace(env_.loop, topic_, CoordinatorLogOptions{std::string(kSchemasTopic)},
               [this, reload](PartitionIndex partition) {
                 const auto positions = topic_->Find(partition);
                 QCHECK(positions.has_value());
                 return std::make_unique<SchemaShard>(&env_, &*log_, positions->end, reload);
               });
  log_->Start();
}

void SchemaCoordinator::Stop() {
  guard_.Close();
  Close();
}

void SchemaCoordinator::Close() {
  if (!log_) return;
  for (CoordinatorFold* shard : log_->Serving()) shard->Stop(kafka::KafkaError::kNotCoordinator);
  log_.reset();
}

void SchemaCoordinator::Handle(RegistryRequest request, const RegistryCaller& caller,
                               RegistryAttemptDone done) {
  env_.loop->AssertOnLoop();
  if (!log_) return done(kafka::KafkaStatus(kafka::KafkaError::kNotCoordinator));
  const CoordinatorLog::Found found = log_->Find(PartitionIndex(0));
  if (found.fold == nullptr) return done(kafka::KafkaStatus(found.error));
  absl::StatusOr<RegistryCall> call = RegistryCall::Parse(std::move(request));
  if (!call.ok()) return done(ErrorResponse(call.status()));
  // This object makes all folds of its log.
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-static-cast-downcast)
  static_cast<SchemaShard*>(found.fold)->Handle(*std::move(call), caller, std::move(done));
}

}  // namespace quorate
