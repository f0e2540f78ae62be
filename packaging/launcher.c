// bin/troupe of the archive: runs ../lib/troupe with the loader and the libraries in ../lib.
//
// A program names its loader by an absolute path, and the archive may lie anywhere. Executing the
// loader would make it /proc/self/exe and change the command line; LD_LIBRARY_PATH would reach
// containerd and every other child. So this maps the loader as the kernel would, and jumps to it.
// The process keeps its name, arguments and environment, and /proc/self/exe starts Troupe again.
//
//   cc -O2 -static-pie -DLOADER='"ld-linux-x86-64.so.2"' launcher.c
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { most_segments = 32, cannot_run = 127 };

static _Noreturn void fail(const char* path, const char* why) {
  fprintf(stderr,
          "troupe: cannot load %s: %s. bin/troupe needs the rest of its archive: unpack all of it, "
          "and link to bin/troupe instead of copying it\n",
          path, why);
  exit(cannot_run);
}

/// The path of `name` in the folder lib beside this program's folder.
static void find(const char* name, char path[PATH_MAX]) {
  char folder[PATH_MAX] = "";
  if (readlink("/proc/self/exe", folder, sizeof folder - 1) < 0) {
    perror("troupe: /proc must be mounted: read /proc/self/exe");
    exit(cannot_run);
  }
  for (int up = 0; up < 2 && strrchr(folder, '/') != NULL; ++up)
    *strrchr(folder, '/') = '\0';
  if (snprintf(path, PATH_MAX, "%s/lib/%s", folder, name) >= PATH_MAX)
    fail(folder, strerror(ENAMETOOLONG));
  if (access(path, R_OK) != 0)
    fail(path, strerror(errno));
}

/// Maps one segment into the zeroed memory at `base`. Returns 0, or -1 and sets errno.
static int map_segment(int file, char* base, const Elf64_Phdr* segment) {
  const size_t page = getpagesize();
  const size_t before = segment->p_vaddr % page;
  const size_t filled = before + segment->p_filesz;
  const int rights = (segment->p_flags & PF_R ? PROT_READ : 0)
                     | (segment->p_flags & PF_W ? PROT_WRITE : 0)
                     | (segment->p_flags & PF_X ? PROT_EXEC : 0);
  char* start = base + segment->p_vaddr - before;
  if (mmap(start, filled, rights, MAP_PRIVATE | MAP_FIXED, file, segment->p_offset - before)
      == MAP_FAILED)
    return -1;
  if (segment->p_memsz > segment->p_filesz) // its zeroed variables begin within the last page
    memset(start + filled, 0, (page - filled % page) % page);
  return mprotect(start, before + segment->p_memsz, rights);
}

/// Maps the loader. Returns its header, which is at its base address.
static const Elf64_Ehdr* map_loader(const char* path) {
  struct stat about;
  const int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0 || fstat(file, &about) != 0)
    fail(path, strerror(errno));
  Elf64_Ehdr header;
  Elf64_Phdr segments[most_segments];
  if (read(file, &header, sizeof header) != sizeof header
      || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 || header.e_phnum > most_segments
      || pread(file, segments, sizeof segments, header.e_phoff) != sizeof segments)
    fail(path, "it is damaged");
  size_t size = 0;
  for (const Elf64_Phdr* one = segments; one < segments + header.e_phnum; ++one) {
    if (one->p_offset + one->p_filesz > (size_t)about.st_size)
      fail(path, "it is cut short");
    if (one->p_type == PT_LOAD) // they ascend
      size = one->p_vaddr + one->p_memsz;
  }
  char* base = mmap(NULL, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (base == MAP_FAILED)
    fail(path, strerror(errno));
  for (const Elf64_Phdr* one = segments; one < segments + header.e_phnum; ++one)
    if (one->p_type == PT_LOAD && map_segment(file, base, one) != 0)
      fail(path, strerror(errno));
  close(file);
  return (const Elf64_Ehdr*)base;
}

static _Noreturn void jump(uintptr_t entry, const uintptr_t* stack) {
#if defined(__x86_64__)
  __asm__ volatile("mov %1, %%rsp; jmp *%0" : : "a"(entry), "c"(stack), "d"(0) : "memory");
#else
#error "the archive is made for x86-64 only"
#endif
  __builtin_unreachable();
}

int main(int argc, char** argv, char** environment) {
  static char loader[PATH_MAX];
  static char program[PATH_MAX];
  find(LOADER, loader);
  find("troupe", program);
  const Elf64_Ehdr* header = map_loader(loader);
  const uintptr_t entry = (uintptr_t)header + header->e_entry;

  // The kernel's stack is argc, argv, the environment and the auxiliary vector, one after another.
  char** last = environment;
  while (*last != NULL)
    ++last;
  Elf64_auxv_t* fact = (Elf64_auxv_t*)(last + 1);
  for (; fact->a_type != AT_NULL; ++fact) {
    if (fact->a_type == AT_ENTRY)
      fact->a_un.a_val = entry;
    else if (fact->a_type == AT_PHDR)
      fact->a_un.a_val = (uintptr_t)header + header->e_phoff;
    else if (fact->a_type == AT_PHNUM)
      fact->a_un.a_val = header->e_phnum;
  }

  // The loader gets a copy with its own arguments in the place of argv[0].
  const char* own[] = {loader, "--library-path", "$ORIGIN", "--argv0", argv[0], program};
  const size_t owns = sizeof own / sizeof *own;
  const size_t rest = (uintptr_t*)(fact + 1) - (uintptr_t*)(argv + 1);
  _Alignas(16) uintptr_t stack[1 + owns + rest];
  stack[0] = owns + argc - 1;
  memcpy(stack + 1, own, sizeof own);
  memcpy(stack + 1 + owns, argv + 1, rest * sizeof *stack);
  jump(entry, stack);
}
