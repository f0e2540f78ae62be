// Lists, piece by piece: what is not sent yet are the store's own bytes.
#include "actors/api/pipeline/answer_parts.hpp"
#include "config/api/object.hpp"
#include "config/codec/protobuf.hpp"

#include <memory>

namespace troupe::pipeline {
namespace {

using parts::json;
using transform = enum api::wanted::transform;

// Together the largest size that the allocator keeps at hand.
constexpr std::size_t piece_bytes = 240 * 1024;
constexpr std::size_t piece_overhang = 16 * 1024 - 1; // for the last item
constexpr std::size_t most_whole_bytes = 1024 * 1024;
constexpr std::string_view meta_types = "io.k8s.apimachinery.pkg.apis.meta.v1.";

/// Writes a list in one form.
class list_writer {
public:
  list_writer() = default;
  list_writer(const list_writer&) = delete;
  list_writer& operator=(const list_writer&) = delete;
  virtual ~list_writer() = default;
  virtual void head(std::string& out) = 0;
  virtual void item(std::string& out, const list_entry& e) = 0;
  virtual void tail(std::string& out) = 0;
};

class pieces final : public api::body_source {
public:
  pieces(std::unique_ptr<list_writer> writer, std::vector<list_entry> entries)
      : writer_(std::move(writer)), entries_(std::move(entries)) {}

  bool next(std::string& out) override {
    if (out.empty()) // a piece by itself: growing it would copy it twice
      out.reserve(piece_bytes + piece_overhang);
    for (auto end = out.size() + piece_bytes; at_ < entries_.size() && out.size() < end; ++at_) {
      writer_->item(out, entries_[at_]);
      entries_[at_].body = nullptr;
    }
    if (at_ < entries_.size())
      return true;
    writer_->tail(out);
    return false;
  }

private:
  std::unique_ptr<list_writer> writer_;
  std::vector<list_entry> entries_;
  std::size_t at_ = 0;
};

// -- JSON ---------------------------------------------------------------------------------------

/// A body without its apiVersion and kind, as a built-in list's items are: the list says them.
std::string_view skip_head(std::string_view body) {
  auto at = body.find(",\"metadata\":");
  return at == body.npos ? body : body.substr(at + 1);
}

void append_bare(std::string& out, std::string_view body, revision version) {
  constexpr std::string_view start = "\"metadata\":{";
  auto rest = skip_head(body);
  if (version == revision{} || rest.substr(0, start.size()) != start)
    return api::append_with_version(out, body, version);
  rest.remove_prefix(start.size());
  out.append("{\"metadata\":{\"resourceVersion\":\"").append(to_string(version));
  out.append(rest.front() == '}' ? "\"" : "\",").append(rest);
}

class json_writer final : public list_writer {
public:
  json_writer(form f, const list_head& head) : f_(std::move(f)), meta_(parts::list_meta(head)) {
    bare_ = !parts::partial(f_) && f_.of && !f_.of->custom;
  }

  void head(std::string& out) override {
    auto partial = parts::partial(f_);
    auto kind = partial ? std::string_view{"PartialObjectMetadataList"} : f_.of->list_kind;
    out.append("{\"kind\":\"").append(kind).append("\",\"apiVersion\":\"");
    out.append(partial ? std::string{parts::meta_version(f_)} : f_.of->api_version());
    out.append("\",\"metadata\":").append(meta_.dump()).append(",\"items\":[");
  }
  void item(std::string& out, const list_entry& e) override {
    if (!std::exchange(first_, false))
      out += ',';
    if (bare_)
      append_bare(out, *e.body, e.version);
    else
      parts::append_json(out, f_, *e.body, e.version);
  }
  void tail(std::string& out) override { out += "]}"; }

private:
  form f_;
  json meta_;
  bool bare_ = false;
  bool first_ = true;
};

// -- Table --------------------------------------------------------------------------------------

codec::table_options options_of(const form& f, const list_head& head) {
  auto out = parts::table_options(f, true);
  out.version = head.version;
  out.next = head.next;
  out.remaining = head.remaining;
  return out;
}

class rows_writer final : public list_writer {
public:
  rows_writer(form f, const list_head& head)
      : f_(std::move(f)), table_(version_for(f_), f_.now, options_of(f_, head)) {}

  void head(std::string& out) override { table_.head(out); }
  void item(std::string& out, const list_entry& e) override {
    if (auto o = api::parse_object(e.body, e.version))
      table_.row(*o, out);
  }
  void tail(std::string& out) override { codec::table_writer::tail(out); }

private:
  form f_;
  codec::table_writer table_;
};

// -- protobuf -----------------------------------------------------------------------------------

/// Protobuf says a message's length before it: the items are encoded twice, so that they never are
/// in memory together.
class messages_writer final : public list_writer {
public:
  static result<std::unique_ptr<list_writer>> make(form f, const list_head& head,
                                                   const std::vector<list_entry>& entries) {
    const auto* meta = f.catalog->definition(std::string{meta_types} + "ListMeta");
    auto speaks = parts::partial(f) || (f.type && codec::speaks_protobuf(*f.type));
    if (!meta || !speaks)
      return failure{.reason = reason::not_acceptable, .message = "the kind has no protobuf form"};
    auto out = std::make_unique<messages_writer>();
    out->f_ = std::move(f);
    OR_RETURN(out->meta_, codec::protobuf_message(*meta, parts::list_meta(head).dump()));
    // meta.k8s.io/v1beta1 has the two fields in the other order
    out->old_ = parts::partial(out->f_) && out->f_.wanted.beta;
    std::string field;
    for (const auto& e : entries) {
      OR_RETURN(auto message, parts::message_of(out->f_, *e.body, e.version));
      field.clear();
      codec::append_protobuf_field(field, out->item_field(), message);
      out->size_ += field.size();
    }
    return std::unique_ptr<list_writer>{std::move(out)};
  }

  void head(std::string& out) override {
    auto partial = parts::partial(f_);
    std::string meta;
    codec::append_protobuf_field(meta, old_ ? 2 : 1, meta_);
    out += codec::protobuf_envelope_head(
      partial ? std::string{parts::meta_version(f_)} : f_.of->api_version(),
      partial ? std::string_view{"PartialObjectMetadataList"} : f_.of->list_kind,
      size_ + meta.size());
    out += meta;
  }
  void item(std::string& out, const list_entry& e) override {
    if (auto message = parts::message_of(f_, *e.body, e.version)) // it went well before
      codec::append_protobuf_field(out, item_field(), *message);
  }
  void tail(std::string& out) override { out += codec::protobuf_envelope_tail(); }

private:
  std::uint32_t item_field() const { return old_ ? 1 : 2; }

  form f_;
  std::string meta_;
  std::size_t size_ = 0; // of all items
  bool old_ = false;
};

/// The writer for the form, and what is written.
std::pair<std::unique_ptr<list_writer>, api::media>
writer_for(const form& f, const list_head& head, const std::vector<list_entry>& entries) {
  if (f.wanted.transform == transform::table)
    return {std::make_unique<rows_writer>(f, head), api::media::json};
  if (f.wanted.as == api::media::protobuf)
    if (auto made = messages_writer::make(f, head, entries))
      return {std::move(*made), api::media::protobuf};
  return {std::make_unique<json_writer>(f, head), api::media::json};
}

} // namespace

api::response answer_list(const form& f, std::vector<list_entry> entries, const list_head& head) {
  std::size_t size = 0;
  for (const auto& e : entries)
    size += e.body->size() + 40;
  auto [writer, as] = writer_for(f, head, entries);
  api::response out{.as = as, .version = head.version};
  std::string text;
  writer->head(text);
  auto items = std::make_shared<pieces>(std::move(writer), std::move(entries));
  if (f.wanted.pieces && size > most_whole_bytes && f.wanted.as != api::media::yaml) {
    out.body = share(std::move(text));
    out.rest = std::move(items);
    return out;
  }
  text.reserve(text.size() + size + 2);
  while (items->next(text)) {
  }
  if (f.wanted.as == api::media::yaml)
    out.as = api::media::yaml;
  out.body = share(parts::text_of(f, std::move(text)));
  return out;
}

} // namespace troupe::pipeline
