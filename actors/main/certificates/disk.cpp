#include "actors/main/certificates/disk.hpp"

#include "actors/main/certificates/judge.hpp"
#include "config/api/object.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::renewal {

directory_lock::directory_lock(const std::string& dir)
    : fd_(::open(dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  while (fd_ >= 0 && ::flock(fd_, LOCK_EX) != 0 && errno == EINTR) {
  }
}

directory_lock::~directory_lock() {
  if (fd_ < 0)
    return;
  ::flock(fd_, LOCK_UN); // a child that was forked meanwhile would hold it on
  ::close(fd_);
}

std::string stamp_of(const std::vector<std::string>& paths) {
  std::string out;
  for (const auto& path : paths) {
    struct stat about {};
    if (::stat(path.c_str(), &about) == 0)
      out += std::to_string(about.st_ino) + " " + std::to_string(about.st_ctim.tv_sec) + " "
             + std::to_string(about.st_ctim.tv_nsec);
    out += "\n";
  }
  return out;
}

result<std::string> keep_copy(const std::string& file) {
  OR_RETURN(auto bytes, pki::read_file(file));
  for (int number = 1;; ++number) {
    auto copy = file + "." + std::to_string(number);
    if (pki::is_taken(copy) && pki::read_file(copy).value_or({}) != bytes)
      continue;
    CHECK_RETURN(pki::write_file(copy, bytes, pki::secrecy::secret));
    return copy;
  }
}

result<pki::certificate> read_certificate(const std::string& file) {
  OR_RETURN(auto pem, pki::read_file(file));
  auto out = pki::certificate::from_pem(pem);
  if (!out)
    return failure{.reason = reason::invalid, .message = file + ": " + out.error().message};
  return out;
}

void take_authority(const std::string& file, const pki::certificate& next,
                    checkup::findings& told) {
  auto old = read_certificate(file);
  if (!old || !succeeds(next, *old))
    return;
  auto copy = keep_copy(file);
  auto written =
    copy ? pki::write_file(file, next.to_pem(), pki::secrecy::open) : result<void>{copy.error()};
  if (!written)
    return told.push_back({.reason = "CANotRenewed",
                           .found = "write the renewed CA: " + cause_of(written.error()),
                           .fix = "make " + file + " and its directory writable"});
  told.push_back(
    {.is = checkup::severity::repaired,
     .reason = "CARenewed",
     .found = "the CA " + file + " was valid until " + api::format_time(old->not_after()),
     .fix = "it has the same key and is valid until " + api::format_time(next.not_after())
            + " now; the old one is " + *copy});
}

std::string cause_of(const failure& why) {
  auto colon = why.message.rfind(": ");
  return colon == std::string::npos ? why.message : why.message.substr(colon + 2);
}

checkup::finding renewed_finding(const std::string& file, const std::string& flaw,
                                 const pki::certificate& made) {
  return {.is = checkup::severity::repaired,
          .reason = "CertificateRenewed",
          .found = "the certificate " + file + " " + flaw,
          .fix = "issued a new one, valid until " + api::format_time(made.not_after())};
}

} // namespace troupe::renewal
