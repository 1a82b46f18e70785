#include "controller/dc/early_write.h"

namespace systole::controller {

bool EarlyWrite::write(std::optional<cib::Op> op, const char* what) {
  if (!op || !tried_.insert(op->xml + op->xpath).second) return false;
  client_ = std::make_shared<std::string>(op->client);
  // The answer comes before on_change() only if the change was refused or changed nothing.
  effects_.submit(std::move(*op),
                  [this, what, awaited = std::weak_ptr(client_)](const Result<cib::Applied>& applied) {
                    if (awaited.expired()) return;
                    if (!applied) log_.error("Could not update {}: {}", what, applied.error().message);
                    written();
                  });
  return true;
}

void EarlyWrite::on_change(const cib::Change& change) {
  if (writing() && change.op != nullptr && change.op->client == *client_) written();
}

void EarlyWrite::reset() {
  client_.reset();
  tried_.clear();
}

void EarlyWrite::written() {
  client_.reset();
  effects_.resume();
}

}  // namespace systole::controller
