// Text from outside, made safe for a terminal and for a log.
#pragma once

#include <string>
#include <string_view>

namespace troupe {

/// Control characters (C0 but line feed and tab, DEL, C1), Unicode's line separators and the marks
/// that change the direction of writing become \u001b and the like; each byte that is not UTF-8
/// becomes \xff. JSON stays valid and means the same, and so does YAML that has them in double
/// quotes.
std::string printable(std::string_view text);

/// The same for what must stay within one line: a line feed becomes \n, a tab \t.
std::string printable_line(std::string_view text);

/// Whether printable() would leave it as it is.
bool is_printable(std::string_view text);

} // namespace troupe
