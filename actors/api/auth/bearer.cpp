#include "actors/api/auth/bearer.hpp"

#include "actors/api/auth/bootstrap.hpp"
#include "actors/api/auth/session.hpp"

#include <algorithm>

namespace troupe::authn {
namespace {

failure refused(std::string why) {
  return {.reason = reason::unauthorized, .message = std::move(why)};
}

/// Tokens that name no audience of a cluster are good for the API's own.
result<bearer> for_api(bearer of, const token_authority* own,
                       const std::vector<std::string>& audiences) {
  if (!own)
    return of;
  for (const auto& a : audiences)
    if (std::find(own->audiences.begin(), own->audiences.end(), a) != own->audiences.end())
      of.audiences.push_back(a);
  if (of.audiences.empty())
    return refused("token audiences are none of those that are accepted here");
  return of;
}

} // namespace

result<bearer> judge::whose(const std::string& token, std::vector<std::string> audiences) const {
  if (audiences.empty() && own)
    audiences = own->audiences;
  if (auto read = read_bootstrap_token(token)) {
    OR_RETURN(auto user, check(*read, now, view));
    return for_api({std::move(user.who), user.until, {}}, own, audiences);
  }
  if (issuer && is_of(issuer->rules, token)) {
    OR_RETURN(auto user,
              check(issuer->rules, token, issuer->keys ? *issuer->keys : oidc_keys{}, now));
    return for_api({std::move(user.who), user.until, {}}, own, audiences);
  }
  if (!own)
    return refused("no tokens of service accounts are taken");
  if (token.starts_with(session_prefix)) {
    OR_RETURN(auto holder, session_of(*own, token, now, view));
    return for_api({std::move(holder.who), holder.until, {}}, own, audiences);
  }
  OR_RETURN(auto claims, reader ? reader->read(*own, token) : read(*own, token));
  OR_RETURN(auto user, check(claims, audiences, now, view));
  return bearer{std::move(user.who), claims.expires, std::move(user.audiences)};
}

} // namespace troupe::authn
