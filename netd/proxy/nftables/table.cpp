#include "netd/proxy/nftables/table.hpp"

#include "netd/host/bridged.hpp"
#include "netd/proxy/nftables/listing.hpp"

#include <nftables/libnftables.h>
#include <utility>

namespace troupe::netd {

void nft_table::release::operator()(nft_ctx* context) const { nft_ctx_free(context); }

nft_table::nft_table(context c, proxy_options options, detour* by)
    : context_(std::move(c)), options_(std::move(options)), detour_(by), wanted_(by) {}

result<std::unique_ptr<nft_table>> nft_table::open(proxy_options options, detour* by) {
  context made{nft_ctx_new(NFT_CTX_DEFAULT)};
  if (!made)
    return failure{.message = "open nftables: out of memory"};
  nft_ctx_buffer_output(made.get());
  nft_ctx_buffer_error(made.get());
  return std::unique_ptr<nft_table>{new nft_table{std::move(made), std::move(options), by}};
}

result<std::string> nft_table::run(const std::string& script) {
  int rc = nft_run_cmd_from_buffer(context_.get(), script.c_str());
  const char* said = nft_ctx_get_output_buffer(context_.get()); // reading empties it
  const char* why = nft_ctx_get_error_buffer(context_.get());
  if (rc == 0)
    return std::string{said ? said : ""};
  return failure{.message = "apply the nftables rules of table " + table_of(options_) + ": "
                            + (why ? why : "unknown")};
}

/// One transaction of ours. When another program changed rules since the table was surely right,
/// the next `verify` compares.
result<void> nft_table::change(const std::string& script) {
  auto before = rules_.now();
  CHECK_RETURN(run(script));
  auto after = rules_.now();
  bool known = before && after && *after == *before + 1 && (!stands_ || generation_ == *before);
  generation_ = known ? std::optional{*after} : std::nullopt;
  return {};
}

/// Another program's transaction can make the kernel's lists skip or repeat an entry, also before
/// it is committed. So a frame counts when it is the known one, or comes twice in a row.
result<std::string> nft_table::read_frame() {
  auto last = frame_;
  for (int tries = 5;; --tries) {
    auto frame = frames_.read(options_);
    if (tries == 1 || (frame && *frame == last))
      return frame;
    last = frame.value_or("");
  }
}

void nft_table::put(const std::string& service, const std::vector<service_route>& routes) {
  wanted_.put(service, routes);
}

result<void> nft_table::commit() {
  if (!stands_) {
    wanted_.lost();
    host::load_bridge_filter();
    options_.bridge_passes_by = !host::bridged_packets_pass(options_.family);
  }
  auto script = stands_ ? std::string{} : base_script(options_);
  if (!stands_ && detour_ != nullptr)
    script += detour_->script(options_);
  script += wanted_.change_script(options_);
  if (script.empty())
    return {};
  const bool reframes = !stands_ || wanted_.needs_chains();
  // What somebody else has changed must not pass for ours afterwards.
  const bool intact = !reframes || !stands_ || read_frame().value_or("none") == frame_;
  auto done = change(script);
  stands_ = done.has_value();
  CHECK_RETURN(done);
  wanted_.applied();
  if (reframes)
    frame_.clear();
  if (reframes && intact) {
    OR_RETURN(frame_, read_frame());
  }
  return {};
}

/// Whether the kernel has what we gave it, rule by rule and element by element.
result<void> nft_table::compare() {
  auto wrong = [&](const std::string& what) {
    return failure{.message =
                     "somebody changed " + what + " of the nftables table " + table_of(options_)};
  };
  OR_RETURN(const auto frame, read_frame());
  if (frame != frame_)
    return wrong("chains or rules");
  OR_RETURN(const auto text, run("list table " + table_of(options_) + "\n"));
  auto there = read_listing(text);
  there.erase("exempt");    // it is of the frame
  there.erase("same_byte"); // the kernel lets nobody change it
  if (there != wanted_.shown())
    return wrong("elements");
  return {};
}

result<void> nft_table::verify() {
  if (!stands_)
    return {};
  if (options_.bridge_passes_by == host::bridged_packets_pass(options_.family)) {
    stands_ = false;
    return failure{.message =
                     "packets between pods of this node began or ceased to pass the rules"};
  }
  auto now = rules_.now();
  if (now && generation_ == *now)
    return {};
  auto same = compare();
  stands_ = same.has_value();
  generation_ = now && same ? std::optional{*now} : std::nullopt;
  return same;
}

void nft_table::spare(std::vector<std::string> spared, std::vector<std::string> ceded) {
  stands_ = stands_ && spared == options_.spared && ceded == options_.ceded;
  options_.spared = std::move(spared);
  options_.ceded = std::move(ceded);
}

/// Empty: there is no such table. To list one chain, or all tables, nft 1.0.6 reads all elements.
std::string nft_table::listed_chains() {
  const auto all = run("list chains\n").value_or("");
  const auto begin = all.find("table " + table_of(options_) + " {");
  return begin == std::string::npos ? "" : all.substr(begin, all.find("\n}", begin) - begin);
}

bool nft_table::exists() {
  const auto chain = detour_ != nullptr ? detour_->name() : "dispatch";
  return listed_chains().find("chain " + chain + " {") != std::string::npos;
}

std::map<std::string, std::string> nft_table::elements_of(const std::string& map) {
  const auto text = run("list map " + table_of(options_) + ' ' + map + '\n').value_or({});
  return read_listing(text)[map];
}

result<void> nft_table::remove() {
  stands_ = false;
  if (detour_ != nullptr && !exists())
    return {};
  const auto table = "table " + table_of(options_) + "\n";
  if (!listed_chains().empty())
    CHECK_RETURN(run("add " + table + "delete " + table)); // it may have gone meanwhile
  return {};
}

} // namespace troupe::netd
