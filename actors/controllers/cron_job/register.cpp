#include "actors/controllers/cron_job/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/workload/observe.hpp"

namespace troupe::control {

registration cron_job_controller(const dependencies&) {
  using workload::cron_jobs;
  using workload::jobs;
  registration out;
  out.name = "cronjob";
  out.component = "cronjob-controller";
  out.reads = {cron_jobs.of, jobs.of};
  out.concerns = [](const cache&, const resource& of, const api::object_ptr& now,
                    const api::object_ptr& before, keys& due) {
    for (const auto& o : {now, before}) {
      const auto* owner = o ? o->meta.controller() : nullptr;
      if (o && of == cron_jobs.of)
        due.insert(key_of(o->meta));
      else if (owner != nullptr && owner->kind == cron_jobs.name)
        due.insert(key_of(o->meta.ns, owner->name));
    }
  };
  out.plan = [](const cache& c, const std::string& key, const moment& m) -> actions {
    auto cron = workload::view_at<cron_job::view>(c, cron_jobs, key);
    if (!cron)
      return {};
    auto own = c.owned(jobs.of, cron->meta.ns, cron->meta.uid);
    return cron_job::plan({.now = m.now,
                           .cron = *cron,
                           .jobs = workload::views_of<job::view>(c, jobs.of, own),
                           .trouble = m.trouble});
  };
  out.counts = [](const cache& c,
                  const std::string& key) -> std::optional<registration::count_again> {
    auto [ns, name] = parts_of(key);
    if (!c.get(cron_jobs.of, ns, name))
      return std::nullopt;
    return registration::count_again{.of = jobs.of, .ns = ns, .selector = ""};
  };
  return out;
}

} // namespace troupe::control
