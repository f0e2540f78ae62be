#include "runtime/devices/broker.hpp"

#include "config/pki/files.hpp"
#include "runtime/devices/plugin.hpp"
#include "runtime/host/files.hpp"

#include <grpcpp/grpcpp.h>

#include <fcntl.h>

namespace troupe::devices {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_notes = 64U << 20;

/// The API would refuse the whole status of a Node for one bad name.
bool is_resource_name(const std::string& name) {
  auto is_word = [](const std::string& word, std::size_t longest, std::string_view more) {
    auto letter = [](unsigned char c) { return std::isalnum(c) != 0; };
    return !word.empty() && word.size() <= longest
           && std::ranges::all_of(std::array{word.front(), word.back()}, letter)
           && word.find_first_not_of(std::string{more} + "abcdefghijklmnopqrstuvwxyz0123456789.-")
                == word.npos;
  };
  auto slash = name.find('/');
  return slash != name.npos && name.find("kubernetes.io/") == name.npos
         && is_word(name.substr(0, slash), 244, "")
         && is_word(name.substr(slash + 1), 63, "_ABCDEFGHIJKLMNOPQRSTUVWXYZ");
}

class real_broker final : public broker, v1beta1::Registration::Service {
public:
  real_broker(std::string directory, std::string notes)
      : directory_(std::move(directory)), notes_(std::move(notes)) {}
  ~real_broker() override { stop(); }

  result<void> serve(node_side with) override {
    with_ = std::move(with);
    noted_ = read_notes();
    if (!noted_)
      return noted_;
    std::error_code none;
    count();
    fs::create_directories(directory_, none);
    for (const auto& entry : fs::directory_iterator(directory_, none))
      if (entry.is_socket(none))
        fs::remove(entry, none);
    opened_ = runtime::descriptor{open(directory_.c_str(), O_PATH | O_CLOEXEC)};
    grpc::ServerBuilder builder;
    builder.AddListeningPort(socket_named("kubelet.sock"), grpc::InsecureServerCredentials());
    server_ = builder.RegisterService(this).BuildAndStart();
    if (!server_)
      return failure{reason::internal, "cannot listen at " + directory_ + "/kubelet.sock"};
    return {};
  }

  void stop() override {
    if (auto server = std::move(server_))
      server->Shutdown(std::chrono::system_clock::time_point{});
    std::unique_lock lock{mutex_};
    with_ = {};
    auto all = std::exchange(plugins_, {});
    lock.unlock(); // their threads take it
    for (const auto& [resource, one] : all)
      one->stop();
  }

  result<void> equip(const std::string& pod_uid, const std::map<std::string, std::int64_t>& limits,
                     runtime::container_config& to) override {
    for (const auto& [resource, amount] : limits) {
      auto given = grant(resource, {pod_uid, to.name, static_cast<std::size_t>(amount), to.ends});
      if (!given)
        return failure{given.error().reason,
                       "get devices of " + resource + ": " + given.error().message};
      add_grant(*given, to);
    }
    return {};
  }

private:
  /// A socket's path ends at 108 bytes, the directory's need not.
  std::string socket_named(const std::string& name) const {
    return "unix:///proc/self/fd/" + std::to_string(opened_.get()) + "/" + name;
  }

  grpc::Status Register(grpc::ServerContext* /*unused*/, const v1beta1::Greeting* said,
                        v1beta1::Nothing* /*unused*/) override {
    if (said->version() != "v1beta1")
      return {grpc::INVALID_ARGUMENT, "this node speaks the version v1beta1 only"};
    if (!is_resource_name(said->resource()))
      return {grpc::INVALID_ARGUMENT, "the resource must be DOMAIN/NAME outside of kubernetes.io"};
    if (said->endpoint().empty() || said->endpoint().find("..") != std::string::npos)
      return {grpc::INVALID_ARGUMENT, "the endpoint must name a socket beside kubelet.sock"};
    std::unique_lock lock{mutex_};
    held_.try_emplace(said->resource());
    if (auto kept = keep_notes(); !kept)
      return {grpc::INTERNAL, kept.error().message};
    auto old =
      std::exchange(plugins_[said->resource()],
                    std::make_shared<plugin>(socket_named(said->endpoint()), [this] { count(); }));
    lock.unlock();
    if (old)
      old->stop();
    return grpc::Status::OK;
  }

  void count() {
    std::lock_guard lock{mutex_};
    std::map<std::string, runtime::stock> counts;
    for (const auto& [resource, held] : held_) {
      auto now = plugins_.contains(resource) ? plugins_[resource]->devices() : plugin::listing{};
      counts[resource] = {now.all.size(), now.healthy.size()};
    }
    if (with_.counted)
      with_.counted(std::move(counts));
  }

  result<void> read_notes() {
    if (std::error_code none; !fs::exists(notes_, none))
      return {};
    OR_RETURN(auto text, pki::read_file(notes_, longest_notes));
    auto read = from_text(text);
    if (!read)
      return failure{
        reason::invalid,
        notes_ + " is damaged; end the pods that have devices, remove it and start the node again"};
    held_ = std::move(*read);
    return {};
  }

  result<void> keep_notes() const {
    return pki::write_file(notes_, to_text(held_), pki::secrecy::open);
  }

  void forget_pods_that_left() {
    auto users = with_.users ? with_.users() : std::nullopt;
    auto left = [&](const auto& one) { return users && !users->contains(std::get<0>(one.first)); };
    std::erase_if(grants_, left);
    for (auto& [resource, held] : held_)
      std::erase_if(held, left);
  }

  /// The lock is not held while a plugin is asked: one that hangs holds up its own pods only.
  result<v1beta1::Grant> grant(const std::string& resource, const claim& wanted) {
    std::unique_lock lock{mutex_};
    if (!noted_ && is_resource_name(resource))
      return noted_.error();
    if (wanted.count == 0 || !held_.contains(resource))
      return v1beta1::Grant{};
    if (!plugins_.contains(resource))
      return failure{reason::unavailable, "its plugin has not registered since the node started"};
    forget_pods_that_left();
    auto by = plugins_[resource];
    auto& held = held_[resource];
    const std::tuple key{wanted.pod, wanted.container, resource};
    if (!grants_.contains(key)) {
      auto offered = [&] { return offer_for(wanted, held, by->devices().healthy); };
      auto before = offered();
      lock.unlock();
      OR_RETURN(auto preferred, by->preferred(wanted.count, before));
      lock.lock();
      OR_RETURN(auto chosen, choose(wanted.count, offered(), preferred));
      held[{wanted.pod, wanted.container}] = {chosen, wanted.ends};
      CHECK_RETURN(keep_notes());
      lock.unlock();
      OR_RETURN(auto given, by->allocate(chosen));
      lock.lock();
      grants_[key] = {chosen, given};
    }
    auto its = grants_[key];
    lock.unlock();
    CHECK_RETURN(by->prepare(its.first));
    return its.second;
  }

  std::string directory_;
  std::string notes_;
  result<void> noted_; // how reading them went
  runtime::descriptor opened_;
  std::mutex mutex_;
  node_side with_;
  std::map<std::string, holdings> held_; // by resource, of all that ever had a plugin
  std::map<std::string, std::shared_ptr<plugin>> plugins_;
  /// By pod, container and resource: a container that starts again is given the same.
  std::map<std::tuple<std::string, std::string, std::string>, std::pair<ids, v1beta1::Grant>>
    grants_;
  std::unique_ptr<grpc::Server> server_;
};

} // namespace

std::shared_ptr<broker> make_broker(std::string directory, std::string notes) {
  return std::make_shared<real_broker>(std::move(directory), std::move(notes));
}

} // namespace troupe::devices
