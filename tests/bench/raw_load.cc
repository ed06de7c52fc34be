// tests/bench/raw_load.cc
//
// A client that is not the limit: it sends the same ready-made Produce requests again and again, or
// fetches one partition and looks only at the headers of batches. One thread, and one connection
// for each leader. An error in any answer ends it. Prints one line of JSON.
#include <poll.h>
#include <sys/prctl.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/records/record_batch_builder.h"
#include "tests/bench/flags.h"
#include "tests/bench/latency_histogram.h"
#include "tests/bench/raw_socket.h"

namespace quorate::bench {
namespace {

constexpr std::string_view kUsage =
    "usage: raw_load --topic=T --leader=PORT... (of partition 0, 1, ...; on loopback)\n"
    "  [--do=produce|read|tail] [--batch=BYTES] [--record-size=BYTES] [--in-flight=N] [--acks=N]\n"
    "  [--seconds=S] [--mb=N] [--session=PARTITIONS] [--rate=REQUESTS_A_SECOND]\n"
    "  [--lz4=1 | --zstd=1] [--tls=1]\n"
    "With a rate it does not wait for answers, and tells how long they take; SIGINT ends it.\n"
    "A partition whose PORT is 0 gets nothing. A session also has the next ones, which are empty.\n"
    "read ends at the end of partition 0; tail waits there, and ends when nothing comes.";
constexpr int64_t kPatienceMs = 30'000;

double Seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// In the protocol's order of bytes.
std::string Number(int64_t value, int bytes) {
  std::string out;
  for (int i = bytes - 1; i >= 0; --i) out += static_cast<char>(value >> (8 * i));
  return out;
}
int64_t NumberAt(std::string_view bytes, size_t at, size_t size) {
  Require(at + size <= bytes.size(), "an answer is too short");
  uint64_t value = 0;
  for (const char byte : bytes.substr(at, size)) value = value << 8 | static_cast<uint8_t>(byte);
  return static_cast<int64_t>(value);
}
std::string Text(std::string_view text) { return Number(std::ssize(text), 2) + std::string(text); }

std::string Frame(int key, int version, const std::string& body) {
  const std::string all = Number(key, 2) + Number(version, 2) + Number(1, 4) + Text("raw") + body;
  return Number(std::ssize(all), 4) + all;
}
// An array of one topic, with an array of one partition.
std::string OnePartition(const std::string& topic, int64_t partition) {
  return Number(1, 4) + Text(topic) + Number(1, 4) + Number(partition, 4);
}

struct Tally {
  int64_t requests = 0;  // that were answered
  int64_t bytes = 0;     // of their batches, before compression
  LatencyHistogram latency;
};

// The requests for one leader, one after the other and then from the first again.
struct Lane {
  RawSocket socket;
  std::string round;
  size_t sent = 0;  // bytes, of all rounds
  size_t answered = 0;
  std::string answers;         // that are not whole yet
  std::deque<double> sent_at;  // of those without an answer, at a rate
};

// Every request has the same size.
struct Requests {
  std::map<std::string, Lane> lanes;  // by port
  size_t size = 0;
  int64_t batch_bytes = 0;  // before compression
  size_t error_at = 0;      // in an answer
};

// Values are words of a small vocabulary, which lz4 shrinks to less than half.
RecordBatchBuilder BatchOf(const Flags& flags) {
  constexpr size_t kWord = 10;
  const int64_t record_size = flags.Number("record-size", 1000);
  std::string words(256 * kWord, 0);
  for (char& byte : words) byte = static_cast<char>(std::rand());
  RecordBatchBuilder batch({.codec = flags.Number("lz4", 0) != 0    ? CompressionCodec::kLz4
                                     : flags.Number("zstd", 0) != 0 ? CompressionCodec::kZstd
                                                                    : CompressionCodec::kNone});
  const WallMillis now = std::time(nullptr) * 1000;
  const int64_t most = flags.Number("batch", 16384);
  do {
    std::string value;
    while (std::ssize(value) < record_size) value += words.substr(std::rand() % 256 * kWord, kWord);
    value.resize(static_cast<size_t>(record_size));
    batch.Add(now, std::nullopt, value);
  } while (static_cast<int64_t>(batch.size_bytes()) + record_size + 12 <= most);
  return batch;
}

Requests Connect(const Flags& flags) {
  const std::string topic = flags.Text("topic", "");
  RecordBatchBuilder builder = BatchOf(flags);
  Requests requests;
  requests.batch_bytes = static_cast<int64_t>(builder.size_bytes());
  requests.error_at = 8 + OnePartition(topic, 0).size();
  const std::string batch = builder.Build();
  int64_t partition = 0;
  for (const std::string& port : flags.All("leader")) {
    const std::string request =
        Frame(0, 7,
              Number(-1, 2) + Number(flags.Number("acks", 1), 2) + Number(kPatienceMs, 4) +
                  OnePartition(topic, partition++) + Number(std::ssize(batch), 4) + batch);
    requests.size = request.size();
    if (port != "0") requests.lanes[port].round += request;
  }
  for (auto& [port, lane] : requests.lanes)
    lane.socket = RawSocket(port, flags.Number("tls", 0) != 0, RawSocket::Mode::kNonBlocking);
  return requests;
}

// Sends until so many bytes are sent in all, or the socket is full.
void SendUpTo(size_t goal, Lane* lane) {
  while (lane->sent < goal) {
    const size_t at = lane->sent % lane->round.size();
    const size_t put =
        lane->socket.Send(std::string_view(lane->round).substr(at, goal - lane->sent));
    if (put == 0) return;
    lane->sent += put;
  }
}

// Reads what has come, and returns how many answers are whole by it.
int64_t TakeAnswers(Lane* lane, size_t error_at) {
  char buffer[16384];
  lane->answers.append(buffer, lane->socket.Receive(buffer));
  std::string_view rest = lane->answers;
  int64_t count = 0;
  while (rest.size() >= 4 && std::ssize(rest) >= 4 + NumberAt(rest, 0, 4)) {
    Require(NumberAt(rest, error_at, 2) == 0, "a write was refused");
    rest.remove_prefix(4 + static_cast<size_t>(NumberAt(rest, 0, 4)));
    ++count;
  }
  lane->answers.erase(0, lane->answers.size() - rest.size());
  lane->answered += static_cast<size_t>(count);
  return count;
}

Tally Produce(const Flags& flags, double until) {
  const auto in_flight = static_cast<size_t>(flags.Number("in-flight", 5));
  auto [lanes, size, batch_bytes, error_at] = Connect(flags);
  const int64_t most = flags.Number("mb", 1000) * 1'000'000;
  Tally tally;
  while (true) {
    const bool ends = tally.bytes >= most || Seconds() >= until;
    std::vector<pollfd> waits;
    bool is_owed = false;
    for (auto& [port, lane] : lanes) {
      // At the end a request that was begun is still finished.
      const size_t goal =
          ends ? (lane.sent + size - 1) / size * size : (lane.answered + in_flight) * size;
      SendUpTo(goal, &lane);
      is_owed = is_owed || lane.answered * size < goal;
      waits.push_back(
          {lane.socket.fd(), static_cast<short>(POLLIN | (lane.sent < goal ? POLLOUT : 0)), 0});
    }
    if (!is_owed) return tally;
    Require(poll(waits.data(), waits.size(), kPatienceMs) > 0, "no answer");
    auto wait = waits.begin();
    for (auto& [port, lane] : lanes) {
      if (((wait++)->revents & ~POLLOUT) != 0) tally.requests += TakeAnswers(&lane, error_at);
    }
    tally.bytes = tally.requests * batch_bytes;
  }
}

volatile std::sig_atomic_t is_interrupted = 0;

// The leaders get a request in turn. Its time counts from when it is due and this thread awake,
// also while the socket is full.
Tally ProduceAtRate(const Flags& flags, double until) {
  auto [lanes, size, batch_bytes, error_at] = Connect(flags);
  const double pause = 1.0 / static_cast<double>(flags.Number("rate", 1));
  std::signal(SIGINT, [](int) { is_interrupted = 1; });
  prctl(PR_SET_TIMERSLACK, 1);
  Tally tally;
  auto turn = lanes.begin();
  int64_t begun = 0;
  for (double due = Seconds();;) {
    const double now = Seconds();
    const bool ends = is_interrupted != 0 || now >= until;
    for (; !ends && due <= now; due += pause, ++begun) {
      turn->second.sent_at.push_back(now);
      if (++turn == lanes.end()) turn = lanes.begin();
    }
    if (ends && tally.requests == begun) return tally;
    std::vector<pollfd> waits;
    for (auto& [port, lane] : lanes) {
      const size_t goal = (lane.answered + lane.sent_at.size()) * size;
      SendUpTo(goal, &lane);
      waits.push_back(
          {lane.socket.fd(), static_cast<short>(POLLIN | (lane.sent < goal ? POLLOUT : 0)), 0});
    }
    const auto ns = ends ? kPatienceMs * 1'000'000 : std::max<int64_t>((due - Seconds()) * 1e9, 0);
    const timespec wait{ns / 1'000'000'000, ns % 1'000'000'000};
    Require(ppoll(waits.data(), waits.size(), &wait, nullptr) != 0 || !ends, "no answer");
    auto ready = waits.begin();
    for (auto& [port, lane] : lanes) {
      if (((ready++)->revents & ~POLLOUT) == 0) continue;
      for (int64_t n = TakeAnswers(&lane, error_at); n > 0; --n, lane.sent_at.pop_front()) {
        tally.latency.Add(static_cast<int64_t>((Seconds() - lane.sent_at.front()) * 1e9));
        ++tally.requests;
        tally.bytes += batch_bytes;
      }
    }
  }
}

// Version 7. The first request of a session names all its partitions, later ones partition 0.
std::string FetchRequest(const std::string& topic, int64_t offset, int64_t most, bool waits,
                         int64_t session, int64_t epoch, int64_t partitions) {
  std::string body = Number(-1, 4) + Number(waits ? 500 : 0, 4) + Number(1, 4) + Number(most, 4) +
                     Number(0, 1) + Number(session, 4) + Number(epoch, 4) + Number(1, 4) +
                     Text(topic) + Number(partitions, 4);
  for (int64_t i = 0; i < partitions; ++i) {
    body += Number(i, 4) + Number(i == 0 ? offset : 0, 8) + Number(-1, 8) + Number(most, 4);
  }
  return Frame(1, 7, body + Number(0, 4));
}

Tally Fetch(const Flags& flags, double until, bool waits) {
  constexpr size_t kLengthAt = 8;  // in a batch
  constexpr size_t kLastDeltaAt = 23;
  constexpr size_t kTopErrorAt = 8;  // in an answer: behind correlation id and throttle time
  const std::string topic = flags.Text("topic", "");
  const int64_t most = flags.Number("batch", 16384);
  const int64_t partitions = flags.Number("session", 0);
  const RawSocket socket(flags.All("leader")[0], flags.Number("tls", 0) != 0,
                         RawSocket::Mode::kBlocking);
  std::string answer;
  Tally tally;
  int64_t session = 0;
  int64_t epoch = partitions > 0 ? 0 : -1;
  for (int64_t offset = 0; Seconds() < until;) {
    const std::string request =
        FetchRequest(topic, offset, most, waits, session, epoch, epoch == 0 ? partitions : 1);
    Require(socket.Send(request) == request.size(), "not sent");
    char length[4];
    Require(socket.Receive(length) == 4, "no answer");
    answer.resize(static_cast<size_t>(NumberAt({length, 4}, 0, 4)));
    Require(socket.Receive(answer) == answer.size(), "half an answer");
    session = NumberAt(answer, kTopErrorAt + 2, 4);
    Require(NumberAt(answer, kTopErrorAt, 2) == 0 && (epoch < 0 || session != 0), "no session");
    if (epoch >= 0) ++epoch;
    std::string_view batches;
    if (NumberAt(answer, kTopErrorAt + 6, 4) > 0) {
      // Then three offsets, no transactions, and a length.
      const size_t error_at = kTopErrorAt + 6 + OnePartition(topic, 0).size();
      const size_t length_at = error_at + 2 + 24 + 4;
      Require(NumberAt(answer, error_at - 4, 6) == 0, "a read of partition 0 was refused");
      batches = std::string_view(answer).substr(
          length_at + 4, static_cast<size_t>(NumberAt(answer, length_at, 4)));
    }
    if (batches.empty() && (!waits || offset > 0)) break;
    ++tally.requests;
    while (batches.size() >= kBatchHeaderBytes) {
      const int64_t size = 12 + NumberAt(batches, kLengthAt, 4);
      if (size > std::ssize(batches)) break;  // Apache Kafka adds a part of the next one
      offset = NumberAt(batches, 0, 8) + NumberAt(batches, kLastDeltaAt, 4) + 1;
      tally.bytes += size;
      batches.remove_prefix(static_cast<size_t>(size));
    }
  }
  return tally;
}

}  // namespace
}  // namespace quorate::bench

int main(int argc, char** argv) {
  using namespace quorate::bench;  // NOLINT: this program's own
  const Flags flags(argc, argv,
                    {"topic", "leader", "do", "batch", "record-size", "in-flight", "acks",
                     "seconds", "mb", "session", "lz4", "zstd", "tls", "rate"},
                    kUsage);
  const std::string what = flags.Text("do", "produce");
  Require(flags.Has("topic") && flags.Has("leader") &&
              (what == "produce" || what == "read" || what == "tail"),
          kUsage.data());
  const double begin = Seconds();
  const double until = begin + static_cast<double>(flags.Number("seconds", 2));
  const Tally tally = what != "produce"   ? Fetch(flags, until, what == "tail")
                      : flags.Has("rate") ? ProduceAtRate(flags, until)
                                          : Produce(flags, until);
  std::printf(R"({"requests":%lld,"bytes":%lld,"seconds":%.4f,"cpu_seconds":%.4f,"ms":%s})"
              "\n",
              static_cast<long long>(tally.requests), static_cast<long long>(tally.bytes),
              Seconds() - begin, static_cast<double>(std::clock()) / CLOCKS_PER_SEC,
              tally.latency.ToJson().c_str());
  return 0;
}
