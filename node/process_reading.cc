#include "node/process_reading.h"

#include <map>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "node/threads/data_threads.h"

namespace quorate {
namespace {

constexpr double kTicksPerSecond = 100;  // of all times in /proc, on every machine
constexpr char kSelf[] = "/proc/self/";

// Lines "name: 123 kB" by their names.
std::map<std::string, int64_t> ReadNumbers(FileSystem& files, const std::string& path) {
  std::map<std::string, int64_t> numbers;
  for (const absl::string_view line : absl::StrSplit(files.ReadKernelFile(path), '\n')) {
    const std::pair<absl::string_view, absl::string_view> parts =
        absl::StrSplit(line, absl::MaxSplits(':', 1));
    const std::vector<absl::string_view> words =
        absl::StrSplit(parts.second, absl::ByAnyChar(" \t"), absl::SkipEmpty());
    int64_t number = 0;
    if (words.empty() || !absl::SimpleAtoi(words[0], &number)) continue;
    numbers[std::string(parts.first)] =
        words.size() > 1 && words[1] == "kB" ? number * 1024 : number;
  }
  return numbers;
}

// The fields of a stat file from the third on; the second is a name that may hold anything.
std::vector<int64_t> ReadStat(FileSystem& files, const std::string& path) {
  const std::string text = files.ReadKernelFile(path);
  std::vector<int64_t> fields;
  const size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return fields;
  for (const absl::string_view word :
       absl::StrSplit(text.substr(name_end + 1), ' ', absl::SkipWhitespace())) {
    int64_t number = 0;
    if (!absl::SimpleAtoi(word, &number)) number = 0;
    fields.push_back(number);
  }
  return fields;
}

constexpr size_t kUserTime = 11;  // fields of ReadStat
constexpr size_t kSystemTime = 12;
constexpr size_t kStart = 19;

double CpuSeconds(const std::vector<int64_t>& stat) {
  if (stat.size() <= kStart) return 0;
  return static_cast<double>(stat[kUserTime] + stat[kSystemTime]) / kTicksPerSecond;
}

double StartTime(FileSystem& files, const std::vector<int64_t>& stat) {
  if (stat.size() <= kStart) return 0;
  for (const absl::string_view line : absl::StrSplit(files.ReadKernelFile("/proc/stat"), '\n')) {
    double booted = 0;
    if (line.substr(0, 6) == "btime " && absl::SimpleAtod(line.substr(6), &booted)) {
      return booted + static_cast<double>(stat[kStart]) / kTicksPerSecond;
    }
  }
  return 0;
}

int64_t MaxOpenFiles(FileSystem& files) {
  constexpr absl::string_view kLine = "Max open files";
  for (const absl::string_view line :
       absl::StrSplit(files.ReadKernelFile(std::string(kSelf) + "limits"), '\n')) {
    if (line.substr(0, kLine.size()) != kLine) continue;
    const std::vector<absl::string_view> words =
        absl::StrSplit(line.substr(kLine.size()), ' ', absl::SkipEmpty());
    int64_t limit = 0;
    if (!words.empty() && absl::SimpleAtoi(words[0], &limit)) return limit;
  }
  return 0;
}

}  // namespace

ProcessReading ReadProcess(FileSystem& files, std::string_view data_loop) {
  const std::string self = kSelf;
  ProcessReading reading;
  const std::vector<int64_t> stat = ReadStat(files, self + "stat");
  reading.cpu_seconds = CpuSeconds(stat);
  reading.start_time = StartTime(files, stat);
  auto status = ReadNumbers(files, self + "status");
  reading.virtual_bytes = status["VmSize"];
  reading.resident_bytes = status["VmRSS"];
  reading.threads = status["Threads"];
  auto io = ReadNumbers(files, self + "io");
  reading.disk_read_bytes = io["read_bytes"];
  reading.disk_written_bytes = io["write_bytes"];
  if (const auto open = files.List(self + "fd"); open.ok()) {
    reading.open_files = static_cast<int64_t>(open->size()) - 1;  // one is for this list
  }
  reading.max_open_files = MaxOpenFiles(files);
  const auto threads = files.List(self + "task");
  for (size_t i = 0; threads.ok() && i < threads->size(); ++i) {
    const std::string thread = self + "task/" + (*threads)[i] + "/";
    std::string name = files.ReadKernelFile(thread + "comm");
    name = name.substr(0, name.find('\n'));
    const bool is_stream_loop = name.starts_with(kStreamLoopPrefix);
    if (name != data_loop && name != kValidationThread && !is_stream_loop) continue;
    const double seconds = CpuSeconds(ReadStat(files, thread + "stat"));
    reading.thread_cpu_seconds[name] += seconds;
    if (name == data_loop) reading.data_loop_cpu_seconds = seconds;
    if (is_stream_loop) reading.stream_loops_cpu_seconds += seconds;
    if (is_stream_loop) ++reading.stream_loops;
  }
  return reading;
}

}  // namespace quorate
