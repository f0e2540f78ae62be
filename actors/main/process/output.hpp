// What the program prints. Objects, containers and clients choose much of that text, so all that
// goes to std::cout and std::cerr passes printable() here, whoever writes it.
#pragma once

#include <string_view>

namespace troupe::program {

/// Once, before there are threads. On std::cerr, which is the log of a master or node, only a line
/// feed at the end of what one `<<` writes ends a line. After any other the text goes on behind
/// "  | ", so that nothing in a message can pass for a line of the log.
void guard_output();

/// To the standard output, as it is: for binary output, and for the program's own control of the
/// terminal. False: it could not be written.
bool write_unguarded(std::string_view bytes);

} // namespace troupe::program
