// chaos/runner/result_sink.h
//
// A sink reads the results of a test, and says which inputs each one names: from topics, or by
// --results-command.
//
// Composition root code; owned by one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "chaos/service/expectation.h"
#include "client/blocking/cluster_access.h"
#include "cluster/kept_clusters.h"

namespace quorate {

// One place in which each input has its results.
class ResultSink {
 public:
  virtual ~ResultSink() = default;

  // All results so far. `sent` inputs and `unusual` other records have been fed. BLOCKS.
  virtual absl::StatusOr<chaos::SinkContents> Read(int64_t sent, size_t unusual) = 0;
};

// `topics`: "A" or "A+B". `service` outlives the sink.
// Read has the ERRORS of ReadRecords and RunIdCommand.
std::unique_ptr<ResultSink> NewTopicSink(const chaos::ServiceUnderTest& service, std::string topics,
                                         ClusterAccess brokers, KeptCluster cluster);

// `inputs` outlives the sink. Read has the ERRORS of RunResultsCommand and ParseStoredKeys.
std::unique_ptr<ResultSink> NewStoreSink(const chaos::InputSet& inputs, std::string command,
                                         KeptCluster cluster);

}  // namespace quorate
