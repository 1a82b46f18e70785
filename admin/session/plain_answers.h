// The daemon's answers as the plain types that reports and findings take.
#pragma once

#include "report/status/cluster_info.h"

namespace systole::ipc {
class Response;  // ipc/systole.pb.h
class Status;
}  // namespace systole::ipc

namespace systole::cli {

ClusterInfo plain_info(const ipc::Status& s);
std::vector<FenceEvent> plain_events(const ipc::Response& response);
FenceWait plain_wait(int kind);  // Of an ipc::FenceWait::Kind.

}  // namespace systole::cli
