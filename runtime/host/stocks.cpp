#include "runtime/host/stocks.hpp"

#include <filesystem>
#include <fstream>
#include <sys/stat.h>
#include <sys/statvfs.h>

namespace troupe::runtime {

namespace {

stock process_ids() {
  std::uint64_t ids = 0;
  std::uint64_t threads = 0;
  std::uint64_t taken = 0;
  std::ifstream{"/proc/sys/kernel/pid_max"} >> ids;
  std::ifstream{"/proc/sys/kernel/threads-max"} >> threads;
  std::ifstream{"/proc/loadavg"}.ignore(256, '/') >> taken; // "0.1 0.2 0.3 RUNNING/ALL LAST"
  auto all = std::min(ids, threads);
  return {all, all - std::min(all, taken)};
}

std::map<std::int64_t, std::int64_t> huge_pages_set_aside() {
  std::map<std::int64_t, std::int64_t> out;
  std::error_code none;
  for (const auto& kind : std::filesystem::directory_iterator("/sys/kernel/mm/hugepages", none)) {
    auto name = kind.path().filename().string(); // hugepages-2048kB
    auto page = std::strtoll(name.substr(name.find('-') + 1).c_str(), nullptr, 10) * 1024;
    std::int64_t count = 0;
    std::ifstream{kind.path() / "nr_hugepages"} >> count;
    out[page] = page * count;
  }
  return out;
}

bool lie_apart(const std::string& one, const std::string& other) {
  struct stat a {};
  struct stat b {};
  return stat(one.c_str(), &a) == 0 && stat(other.c_str(), &b) == 0 && a.st_dev != b.st_dev;
}

} // namespace

void take_stock(const std::string& data_dir, const std::string& images, machine_facts& to) {
  struct statvfs disk {};
  if (statvfs(data_dir.c_str(), &disk) == 0) {
    to.disk_bytes = disk.f_blocks * disk.f_frsize;
    to.disk_available = disk.f_bavail * disk.f_frsize;
    to.inodes = disk.f_files;
    to.inodes_available = disk.f_favail;
  }
  if (lie_apart(images, data_dir) && statvfs(images.c_str(), &disk) == 0) {
    to.image_bytes = {disk.f_blocks * disk.f_frsize, disk.f_bavail * disk.f_frsize};
    to.image_inodes = {disk.f_files, disk.f_favail};
  }
  to.pids = process_ids();
  to.huge_pages = huge_pages_set_aside();
}

} // namespace troupe::runtime
