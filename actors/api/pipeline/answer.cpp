#include "actors/api/pipeline/answer.hpp"

#include "actors/api/pipeline/answer_parts.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "config/api/object.hpp"
#include "config/api/peek.hpp"
#include "config/codec/protobuf.hpp"
#include "config/codec/yaml.hpp"
#include "config/versions/versions.hpp"

namespace troupe::pipeline {

using transform = enum api::wanted::transform;

namespace parts {

bool partial(const form& f) {
  return f.wanted.transform == transform::partial_metadata
         || f.wanted.transform == transform::partial_metadata_list;
}

std::string_view meta_version(const form& f) {
  return f.wanted.beta ? "meta.k8s.io/v1beta1" : "meta.k8s.io/v1";
}

namespace {

/// The object's metadata with its version.
std::string metadata_of(std::string_view body, revision version) {
  auto meta = api::peek_raw(body, {"metadata"}).value_or("{}");
  if (version == revision{} || meta.size() < 2)
    return std::string{meta};
  auto out = "{\"resourceVersion\":\"" + to_string(version) + "\"";
  return out.append(meta == "{}" ? "" : ",").append(meta.substr(1));
}

} // namespace

void append_json(std::string& out, const form& f, std::string_view body, revision version) {
  if (!partial(f))
    return api::append_with_version(out, body, version);
  out.append(R"({"kind":"PartialObjectMetadata","apiVersion":")").append(meta_version(f));
  out.append(R"(","metadata":)").append(metadata_of(body, version)).append("}");
}

result<std::string> message_of(const form& f, std::string_view body, revision version) {
  if (!partial(f))
    return codec::protobuf_message(*f.type, api::with_version(body, version));
  const auto* meta = f.catalog->definition("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");
  if (!meta)
    return failure{.reason = reason::not_acceptable, .message = "metadata has no protobuf form"};
  OR_RETURN(auto message, codec::protobuf_message(*meta, metadata_of(body, version)));
  std::string out;
  codec::append_protobuf_field(out, 1, message);
  return out;
}

json list_meta(const list_head& head) {
  json meta{{"resourceVersion", to_string(head.version)}};
  if (!head.next.empty())
    meta["continue"] = head.next;
  if (head.remaining)
    meta["remainingItemCount"] = *head.remaining;
  return meta;
}

codec::table_options table_options(const form& f, bool headers) {
  using rows = api::wanted::row_objects;
  using include = codec::table_options::include;
  auto what = f.wanted.in_rows == rows::none     ? include::none
              : f.wanted.in_rows == rows::object ? include::object
                                                 : include::metadata;
  return {.object = what, .headers = headers, .beta = f.wanted.beta};
}

std::string text_of(const form& f, std::string as_json) {
  if (f.wanted.as == api::media::yaml)
    return codec::write_yaml(json::parse(as_json));
  return as_json;
}

} // namespace parts

namespace {

/// A Table of one row.
std::string table(const form& f, std::string_view body, revision version, bool headers) {
  auto options = parts::table_options(f, headers);
  options.version = version;
  codec::table_writer writer{version_for(f), f.now, std::move(options)};
  std::string out;
  writer.head(out);
  if (auto o = api::parse_object(share(std::string{body}), version))
    writer.row(*o, out);
  codec::table_writer::tail(out);
  return out;
}

/// Fails when the kind, which may be a subresource's, has no protobuf form.
result<std::string> protobuf_of(const form& f, std::string_view body, revision version) {
  if (!parts::partial(f))
    return codec::to_protobuf(*f.catalog, api::with_version(body, version));
  OR_RETURN(auto message, parts::message_of(f, body, version));
  return codec::protobuf_envelope(parts::meta_version(f), "PartialObjectMetadata", message);
}

std::string json_text_of(const form& f, std::string_view body, revision version) {
  if (!parts::partial(f))
    return api::with_version(body, version);
  std::string text;
  parts::append_json(text, f, body, version);
  return text;
}

api::response of_text(std::string text, api::media as, revision version, int code) {
  return {.code = code, .as = as, .body = share(std::move(text)), .version = version};
}

} // namespace

shared_bytes in_version(const shared_bytes& body, const schema::resource& to, bool outdated) {
  if (!outdated && versions::speaks(*body, to))
    return body;
  auto tree = parts::json::parse(*body, nullptr, false);
  if (!tree.is_object())
    return body;
  if (outdated)
    bring_up_to_date(to, tree);
  versions::convert(tree, to);
  return share(api::encode(tree));
}

const schema::resource& version_for(const form& f) {
  if (f.wanted.transform == transform::none || !f.catalog || f.of->custom)
    return *f.of;
  return versions::stored_as(*f.catalog, *f.of);
}

api::response answer_object(const form& f, std::string_view body, revision version, int code) {
  auto as = f.wanted.as == api::media::yaml ? api::media::yaml : api::media::json;
  if (f.wanted.transform == transform::table)
    return of_text(parts::text_of(f, table(f, body, version, true)), as, version, code);
  if (f.wanted.as == api::media::protobuf)
    if (auto bytes = protobuf_of(f, body, version))
      return of_text(std::move(*bytes), api::media::protobuf, version, code);
  return of_text(parts::text_of(f, json_text_of(f, body, version)), as, version, code);
}

std::string encode_object(const form& f, std::string_view body, revision version, bool headers) {
  if (f.wanted.transform == transform::table)
    return table(f, body, version, headers);
  if (f.wanted.as == api::media::protobuf)
    if (auto bytes = protobuf_of(f, body, version))
      return std::move(*bytes);
  return json_text_of(f, body, version);
}

result<api::wanted> form_of(const schema::type& of, const api::wanted& as, bool stream) {
  if (as.as != api::media::protobuf || as.transform != transform::none
      || codec::speaks_protobuf(of))
    return as;
  if (!as.instead)
    return failure{.reason = reason::not_acceptable,
                   .message = std::string{"only the following media types are accepted: "}
                              + (stream ? "application/json;stream=watch"
                                        : "application/json, application/yaml")};
  auto out = as;
  out.as = *as.instead;
  return out;
}

api::response document_in(const schema::catalog& kinds, const api::wanted& wanted,
                          api::response answer) {
  auto plain = answer.as == api::media::json && answer.body
               && (answer.content_type.empty() || answer.content_type == "application/json");
  if (wanted.as == api::media::json || !plain)
    return answer;
  if (!answer.body->starts_with(R"({"kind":"Status")")
      && !answer.body->starts_with(R"({"kind":"API)"))
    return answer;
  if (wanted.as == api::media::yaml) {
    answer.body = share(codec::write_yaml(parts::json::parse(*answer.body)));
  } else {
    auto bytes = codec::to_protobuf(kinds, *answer.body);
    if (!bytes)
      return answer;
    answer.body = share(std::move(*bytes));
  }
  answer.as = wanted.as;
  answer.content_type.clear();
  return answer;
}

} // namespace troupe::pipeline
