// What programs on a remote node may ask of the local API. Pure.
#pragma once

#include <string>

#include "base/result.h"
#include "cib/document.h"
#include "controller/remote/link.h"

namespace systole::ipc {
class Request;  // ipc/systole.pb.h
}

namespace systole::controller {

// It may read, and change its own transient attributes; with container-attribute-target=host, a bundle's
// replica may also change those of its host that mean nothing to the cluster itself. Fills in its name where
// the request means "this node". Error: kDenied, with a whole sentence.
Result<void> confine_to_remote(const cib::Document& document, const RemoteAddress& from,
                               ipc::Request& request);

// The CIB without what could hold a password: the parameters of resources and operations, and alerts.
cib::Document remote_view(const cib::Document& document);

}  // namespace systole::controller
