#include "membership/corosync/shutdown_veto.h"

#include <utility>

#include "membership/corosync/corosync_libraries.h"

namespace systole::membership {
namespace {

// The library gives its callback no context.
thread_local bool shutdown_was_refused = false;

// A forced shutdown does not depend on the answer, but may wait for it.
void on_shutdown_request(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags) {
  const bool asks = flags == COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST;
  corosync().corosync_cfg_replyto_shutdown(
      handle, asks ? COROSYNC_CFG_SHUTDOWN_FLAG_NO : COROSYNC_CFG_SHUTDOWN_FLAG_YES);
  shutdown_was_refused = asks;
}

}  // namespace

void ShutdownVeto::open() {
  if (handle_ != 0) return;
  const corosync_cfg_callbacks_t callbacks{on_shutdown_request};
  if (corosync().corosync_cfg_initialize(&handle_, &callbacks) != CS_OK) handle_ = 0;
  int descriptor = -1;
  if (handle_ == 0 || corosync().corosync_cfg_fd_get(handle_, &descriptor) != CS_OK ||
      corosync().corosync_cfg_trackstart(handle_, 0) != CS_OK)
    return close();
  socket_.assign(descriptor);
  connection_.emplace();
  watch();
}

void ShutdownVeto::close() {
  connection_.reset();
  if (socket_.is_open()) socket_.release();  // The descriptor belongs to the library.
  if (handle_ != 0) corosync().corosync_cfg_finalize(std::exchange(handle_, 0));
}

void ShutdownVeto::watch() {
  socket_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                     [this, open = connection_->watch()](const boost::system::error_code& error) {
                       if (!open || error) return;
                       const cs_error_t result = corosync().corosync_cfg_dispatch(handle_, CS_DISPATCH_ALL);
                       if (std::exchange(shutdown_was_refused, false))
                         log_.warning(
                             "Refused to let Corosync shut down, because this node would be fenced: run crm "
                             "cluster stop first");
                       if (result == CS_OK || result == CS_ERR_TRY_AGAIN) return watch();
                       close();  // The group's own sockets report that Corosync is gone.
                     });
}

}  // namespace systole::membership
