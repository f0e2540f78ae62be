// The node's end: the sockets, and the process that serves them.
#include "netd/dns/apart.hpp"

#include "netd/dns/orders.hpp"

#include <arpa/inet.h>
#include <condition_variable>
#include <csignal>
#include <cstring>
#include <deque>
#include <fcntl.h>
#include <filesystem>
#include <mutex>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

namespace troupe::dns {
namespace {

constexpr int queue_bytes = 1 << 20; // of datagrams, as far as the system allows
constexpr timeval answer_time{.tv_sec = 10, .tv_usec = 0};

/// Its number is above those of `handed`, so that handing one over never overwrites another.
class owned_fd {
public:
  explicit owned_fd(int made = -1) {
    if (made < 0)
      return;
    fd_ = fcntl(made, F_DUPFD_CLOEXEC, predecessor_fd + 1);
    close(made);
  }
  owned_fd(owned_fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  owned_fd& operator=(owned_fd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~owned_fd() {
    if (fd_ >= 0)
      close(fd_);
  }
  int get() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }

private:
  int fd_ = -1;
};

/// `how` is connect or bind. By its folder's descriptor, since the path may be too long.
owned_fd at_meeting(const std::filesystem::path& path,
                    int (*how)(int, const sockaddr*, socklen_t)) {
  const owned_fd folder{open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
  sockaddr_un at{.sun_family = AF_UNIX, .sun_path = {}};
  ("/proc/self/fd/" + std::to_string(folder.get()) + '/' + path.filename().string())
    .copy(at.sun_path, sizeof at.sun_path - 1);
  owned_fd out{socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  fchmod(out.get(), 0600); // the file gets it
  for (int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    setsockopt(out.get(), SOL_SOCKET, option, &answer_time, sizeof answer_time);
  if (how(out.get(), reinterpret_cast<sockaddr*>(&at), sizeof at) != 0)
    return owned_fd{};
  return out;
}

struct sockets {
  owned_fd udp{};
  owned_fd tcp{};
  owned_fd meeting{};
};

sockets receive_sockets(const owned_fd& from) {
  std::array<int, 3> got{};
  char version = 0;
  iovec text{&version, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof got)> room{};
  msghdr letter{};
  letter.msg_iov = &text;
  letter.msg_iovlen = 1;
  letter.msg_control = room.data();
  letter.msg_controllen = room.size();
  if (TEMP_FAILURE_RETRY(recvmsg(from.get(), &letter, MSG_CMSG_CLOEXEC)) != 1)
    return {};
  auto* rights = CMSG_FIRSTHDR(&letter);
  if (rights == nullptr || rights->cmsg_len != CMSG_LEN(sizeof got))
    return {};
  std::memcpy(got.data(), CMSG_DATA(rights), sizeof got);
  return {owned_fd{got[0]}, owned_fd{got[1]}, owned_fd{got[2]}};
}

sockaddr_in place_of(const owned_fd& socket) {
  sockaddr_in out{};
  socklen_t size = sizeof out;
  getsockname(socket.get(), reinterpret_cast<sockaddr*>(&out), &size);
  return out;
}

/// Keeps the sockets that are there if they are at the right place.
result<void> listen_at(const server_options& with, sockets& s) {
  sockaddr_in at{.sin_family = AF_INET, .sin_port = htons(with.port), .sin_addr{}, .sin_zero{}};
  inet_pton(AF_INET, with.address.c_str(), &at.sin_addr);
  if (auto has = place_of(s.udp); s.udp && has.sin_addr.s_addr == at.sin_addr.s_addr
                                  && (with.port == 0 || has.sin_port == at.sin_port))
    return {};
  s.tcp = owned_fd{socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  s.udp = owned_fd{socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  const int on = 1;
  setsockopt(s.tcp.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  for (int option : {SO_RCVBUF, SO_RCVBUFFORCE})
    setsockopt(s.udp.get(), SOL_SOCKET, option, &queue_bytes, sizeof queue_bytes);
  auto binds = [](const owned_fd& socket, const sockaddr_in& to) {
    return bind(socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0;
  };
  if (binds(s.tcp, at) && listen(s.tcp.get(), SOMAXCONN) == 0 && binds(s.udp, place_of(s.tcp)))
    return {};
  const int why = errno;
  return system_failure("listen for DNS at " + with.address + ':' + std::to_string(with.port), why);
}

class node_end final : public server_apart {
public:
  node_end(commission given, sockets s, owned_fd memory, const counters* counted)
      : given_(std::move(given))
      , sockets_(std::move(s))
      , memory_(std::move(memory))
      , counted_(counted)
      , writer_([this](const std::stop_token& stop) { write_orders(stop); }) {}
  ~node_end() override { munmap(const_cast<counters*>(counted_), sizeof(counters)); }

  std::uint16_t port() const override { return ntohs(place_of(sockets_.udp).sin_port); }
  void apply(changes<service> news) override { tell(packed(std::move(news))); }
  void apply(changes<slice> news) override { tell(packed(std::move(news))); }
  void forward(name domain, std::vector<upstream> to) override {
    auto bytes = packed(forwarding{domain, std::move(to)});
    std::lock_guard guard{lock_};
    if (std::exchange(forwards_[domain], bytes) != bytes)
      queue(std::move(bytes));
  }
  std::string metrics() const override { return counted_->text(); }

  result<bool> revive() override {
    std::lock_guard guard{lock_};
    if (child_ != 0 && waitpid(child_, nullptr, WNOHANG) == 0)
      return false;
    child_ = 0;
    CHECK_RETURN(spawn(owned_fd{}));
    return true;
  }

  result<void> begin(const owned_fd& predecessor) {
    std::lock_guard guard{lock_};
    return spawn(predecessor);
  }

private:
  result<void> spawn(const owned_fd& predecessor) {
    std::array<int, 2> ends{};
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
      return system_failure("start the DNS server", errno);
    auto ours = std::make_shared<owned_fd>(ends[0]);
    const owned_fd theirs{ends[1]};
    setsockopt(ours->get(), SOL_SOCKET, SO_SNDTIMEO, &answer_time, sizeof answer_time);
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    int next = 0;
    while (next < orders_fd)
      posix_spawn_file_actions_addopen(&files, next++, "/dev/null", O_RDWR, 0);
    for (const owned_fd* one : std::initializer_list<const owned_fd*>{
           &theirs, &sockets_.udp, &sockets_.tcp, &sockets_.meeting, &memory_, &predecessor})
      if (*one)
        posix_spawn_file_actions_adddup2(&files, one->get(), next++);
    posix_spawn_file_actions_addclosefrom_np(&files, next);
    posix_spawn_file_actions_addchdir_np(&files, "/");
    posix_spawnattr_t how;
    posix_spawnattr_init(&how); // its mask of signals is empty
    posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
    std::string program = "troupe";
    std::string word{apart_word};
    const std::array<char*, 3> words{program.data(), word.data(), nullptr};
    const int error = posix_spawn(&child_, "/proc/self/exe", &files, &how, words.data(), environ);
    posix_spawnattr_destroy(&how);
    posix_spawn_file_actions_destroy(&files);
    if (error != 0)
      return system_failure("start the DNS server", error);
    channel_ = std::move(ours);
    waiting_.clear();
    queue(packed(given_));
    for (const auto& [domain, bytes] : forwards_)
      queue(bytes);
    return {};
  }

  void tell(std::string bytes) {
    std::lock_guard guard{lock_};
    queue(std::move(bytes));
  }

  void queue(std::string bytes) {
    waiting_.push_back(std::move(bytes));
    news_.notify_one();
  }

  void write_orders(const std::stop_token& stop) {
    std::unique_lock held{lock_};
    while (news_.wait(held, stop, [&] { return !waiting_.empty(); }) && !stop.stop_requested()) {
      const auto bytes = std::move(waiting_.front());
      waiting_.pop_front();
      const auto to = channel_;
      held.unlock();
      std::string_view rest{bytes};
      for (ssize_t sent = 0; !rest.empty() && sent >= 0; rest.remove_prefix(std::max(sent, 0L)))
        sent = TEMP_FAILURE_RETRY(send(to->get(), rest.data(), rest.size(), MSG_NOSIGNAL));
      held.lock();
      if (!rest.empty() && to == channel_ && child_ != 0) // it hangs, and has missed an order
        kill(child_, SIGKILL);
    }
  }

  const commission given_;
  const sockets sockets_; // queries wait in them while no server runs
  const owned_fd memory_;
  const counters* counted_;
  std::mutex lock_;
  std::condition_variable_any news_;
  pid_t child_ = 0;
  std::shared_ptr<owned_fd> channel_;
  std::deque<std::string> waiting_;
  std::map<name, std::string> forwards_; // the last order for each domain
  std::jthread writer_;
};

} // namespace

result<std::shared_ptr<server_apart>> server_apart::start(const server_options& with,
                                                          const std::string& meeting) {
  auto predecessor = at_meeting(meeting, connect);
  auto s = receive_sockets(predecessor);
  CHECK_RETURN(listen_at(with, s));
  if (!s.meeting) {
    predecessor = owned_fd{};
    unlink(meeting.c_str());
    s.meeting = at_meeting(meeting, bind);
    if (!s.meeting || listen(s.meeting.get(), SOMAXCONN) != 0)
      return system_failure("listen at " + meeting, errno);
    fcntl(s.meeting.get(), F_SETFL, O_NONBLOCK);
  }
  owned_fd memory{memfd_create("counters", MFD_CLOEXEC)};
  auto* counted = ftruncate(memory.get(), sizeof(counters)) != 0
                    ? MAP_FAILED
                    : mmap(nullptr, sizeof(counters), PROT_READ, MAP_SHARED, memory.get(), 0);
  if (counted == MAP_FAILED)
    return system_failure("share the DNS server's counters", errno);
  auto made =
    std::make_shared<node_end>(commission{with, std::filesystem::absolute(meeting)}, std::move(s),
                               std::move(memory), static_cast<const counters*>(counted));
  CHECK_RETURN(made->begin(predecessor));
  return std::shared_ptr<server_apart>{made};
}

result<void> stop_apart(const std::string& meeting) {
  const auto server = at_meeting(meeting, connect);
  unlink(meeting.c_str());
  char none = 0;
  if (receive_sockets(server).meeting && send(server.get(), "", 1, MSG_NOSIGNAL) == 1
      && TEMP_FAILURE_RETRY(read(server.get(), &none, 1)) != 0 && errno == EAGAIN)
    return failure{.reason = reason::timeout,
                   .message = "the DNS server does not end: kill the process troupe-dns"};
  return {};
}

} // namespace troupe::dns
