#include "controller/secrets/store.h"

#include "base/check.h"
#include "lrmd/secrets/secret.h"

namespace systole::controller::secrets {

void Store::set(const std::string& resource, const std::string& parameter, std::string value, Done done) {
  enqueue(lrmd::secret_tool(place_.paths, "write", resource, {parameter, place_.cluster}), std::move(value),
          std::move(done));
}

void Store::remove(const std::string& resource, const std::string& parameter, Done done) {
  enqueue(lrmd::secret_tool(place_.paths, "remove", resource, {parameter, place_.cluster}), "",
          std::move(done));
}

void Store::list(Done done) { share("list", "", "", std::move(done)); }
void Store::read(const std::string& name, Done done) { share("give", name, "", std::move(done)); }

void Store::carry_out(const std::string& name, const Verdict& verdict, const std::string& value, Done done) {
  const std::string input = lrmd::copies_text({{name, verdict.right}}) + value;
  switch (verdict.action) {
    case Verdict::Action::kLearn:
      return share("learn", name, input, std::move(done));
    case Verdict::Action::kReplace:
      return share("take", name, input, std::move(done));
    case Verdict::Action::kSetAside:
      return share("keep-and-take", name, input, std::move(done));
    case Verdict::Action::kRemove:
      return share("drop", name, "", std::move(done));
    case Verdict::Action::kNone:
      break;
  }
  check(false, "only a verdict with an action is carried out");
}

void Store::share(const char* action, const std::string& name, std::string input, Done done) {
  enqueue(lrmd::secret_tool(place_.paths, action, name,
                            {place_.cluster, place_.key_path, std::to_string(place_.key_group)}),
          std::move(input), std::move(done));
}

void Store::enqueue(ProcessSpec spec, std::string input, Done done) {
  spec.input = std::move(input);
  calls_.emplace_back(std::move(spec), std::move(done));
  if (calls_.size() == 1) start_first();
}

void Store::start_first() {
  processes_.start(
      std::move(calls_.front().first), [this, alive = alive_.watch()](const ProcessResult& result) {
        if (!alive) return;
        const Done done = std::move(calls_.front().second);
        calls_.pop_front();
        if (!calls_.empty()) start_first();
        const std::string failure =
            result.output_truncated ? "cibsecret has printed too much" : lrmd::secret_tool_failure(result);
        done(failure.empty() ? Result<std::string>(result.output) : fail(Errc::kIo, "{}", failure));
      });
}

}  // namespace systole::controller::secrets
