// The files of certificates, which a running process and `troupe certificates` both change.
#pragma once

#include "config/base/finding.hpp"
#include "config/pki/certificate.hpp"

#include <string>
#include <vector>

namespace troupe::renewal {

/// T: settings::master or settings::node.
template <class T> std::string keys_dir(const T& with) {
  return with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
}

/// Waits until no other process holds this directory. One that cannot be opened is not locked.
class directory_lock {
public:
  explicit directory_lock(const std::string& dir);
  directory_lock(const directory_lock&) = delete;
  directory_lock& operator=(const directory_lock&) = delete;
  ~directory_lock();

private:
  int fd_;
};

/// Changes when one of these files or directories does.
std::string stamp_of(const std::vector<std::string>& paths);
/// Copies it to the first free name of FILE.1, FILE.2..., mode 0600, and returns that name.
result<std::string> keep_copy(const std::string& file);
/// The first certificate in it; a failure names the file.
result<pki::certificate> read_certificate(const std::string& file);
/// Puts `next` in the place of the CA's certificate in `file` if it succeeds() that, and keeps a
/// copy of the old one. Adds what it did, or why it could not, to `told`.
void take_authority(const std::string& file, const pki::certificate& next, checkup::findings& told);

/// The end of a message about a file, without the name of a temporary one: "Permission denied".
std::string cause_of(const failure& why);
/// The certificate in `file` had the `flaw`, and is `made` now.
checkup::finding renewed_finding(const std::string& file, const std::string& flaw,
                                 const pki::certificate& made);

} // namespace troupe::renewal
