// Metrics of the process and its disks.
#include "console/metric_groups.h"

namespace quorate {

void WriteProcess(const ProcessReading& process, MetricsText* out) {
  out->OneReal("process_cpu_seconds_total", kCounter,
               "Total user and system CPU time spent in seconds.", process.cpu_seconds);
  out->OneReal("process_start_time_seconds", kGauge,
               "Start time of the process since unix epoch in seconds.", process.start_time);
  out->One("process_virtual_memory_bytes", kGauge, "Virtual memory size in bytes.",
           process.virtual_bytes);
  out->One("process_resident_memory_bytes", kGauge, "Resident memory size in bytes.",
           process.resident_bytes);
  out->One("process_open_fds", kGauge, "Number of open file descriptors.", process.open_files);
  out->One("process_max_fds", kGauge, "Maximum number of open file descriptors.",
           process.max_open_files);
  out->One("process_threads", kGauge, "Number of threads.", process.threads);
  out->Begin("quorate_thread_cpu_seconds_total", kCounter,
             "CPU time of the data loop, of each stream loop, and of all validation threads.");
  for (const auto& [thread, seconds] : process.thread_cpu_seconds)
    out->AddReal(Label("thread", thread), seconds);
  out->One("kafka_server_kafkaserver_linux_disk_read_bytes", kGauge,
           "Bytes that this process had read from disks.", process.disk_read_bytes);
  out->One("kafka_server_kafkaserver_linux_disk_write_bytes", kGauge,
           "Bytes that this process had written to disks.", process.disk_written_bytes);
}

void WriteCertificates(const ShownCertificates& certificates, MetricsText* out) {
  if (certificates.empty()) return;
  out->Begin("quorate_certificate_end_seconds", kGauge,
             "When the certificate ends that the node shows there, in seconds since 1970.");
  for (const auto& [place, certificate] : certificates) {
    out->Add(Label("listener", place), certificate.view.not_after_ms / 1000);
  }
  out->Begin("quorate_certificate_not_renewed", kGauge,
             "1 while the certificate's file holds another one that cannot be used.");
  for (const auto& [place, certificate] : certificates) {
    out->Add(Label("listener", place), certificate.not_renewed.empty() ? 0 : 1);
  }
}

void WriteDisks(const std::vector<DirectoryReading>& directories, const TimeHistogram& syncs,
                const TimeHistogram& recent_syncs, MetricsText* out) {
  out->Begin("quorate_log_directory_size_bytes", kGauge, "Size of the directory's file system.");
  for (const DirectoryReading& one : directories) out->Add(Label("directory", one.path), one.bytes);
  out->Begin("quorate_log_directory_free_bytes", kGauge, "What the node can still write there.");
  for (const DirectoryReading& one : directories) {
    out->Add(Label("directory", one.path), one.free_bytes);
  }
  out->Begin("quorate_disk_sync_seconds", MetricsText::kHistogram,
             "How long syncs took: of records, of the metadata log and of files beside them.");
  out->AddTimes(syncs);
  out->Begin("kafka_log_logflushstats_logflushrateandtimems", kGauge,
             "Milliseconds that syncs took, of the last minutes.");
  AddQuantiles("", recent_syncs, out);
  out->One("kafka_log_logflushstats_logflushrateandtimems_count", kCounter, "Syncs that returned.",
           syncs.count());
}

}  // namespace quorate
