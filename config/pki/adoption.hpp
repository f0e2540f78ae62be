// A directory of keys that may hold somebody's files already, such as kubeadm's: they are used, and
// none is replaced (docs/adr/0033). File names are those of cluster.hpp.
#pragma once

#include "config/pki/cluster.hpp"

#include <filesystem>
#include <string_view>

namespace troupe::pki {

/// Before the name of a credential that was written beside another's: troupe-apiserver.crt. Where
/// there is such a pair, it is the one that is loaded and renewed.
inline constexpr std::string_view own_prefix = "troupe-";

/// NAME.crt and NAME.key below `dir`. Fails, naming the file, when they are no CA that can serve a
/// cluster.
result<authority> load_authority(const std::filesystem::path& dir, std::string_view name);
/// sa.key below `dir`. Fails, naming the file, when it cannot sign tokens.
result<key> load_token_key(const std::filesystem::path& dir);

/// The CAs and service-account keys that are in `dir`, and new ones for those that are not. Writes
/// nothing. Fails on half a pair, an expired CA, and a file that cannot be used.
result<shared_secrets> adopt_shared_secrets(const std::filesystem::path& dir, instant now);

/// Fails with conflict when `dir` holds the certificate or the key of another CA than that of
/// `ca_hash` ("sha256:...").
result<void> check_same_authority(const std::filesystem::path& dir, std::string_view ca_hash);
/// Fails with conflict when a CA or a service-account key in `dir` is not that of `shared`.
result<void> check_same_secrets(const shared_secrets& shared, const std::filesystem::path& dir);

/// Writes the files that are missing. Fails as check_same_secrets() does, before it writes any.
result<void> add(const shared_secrets& shared, const std::filesystem::path& dir);
/// Writes NAME.crt and NAME.key, or behind `own_prefix` if one of these names is taken.
result<void> add(const credential& what, const std::filesystem::path& dir, std::string_view name);

} // namespace troupe::pki
