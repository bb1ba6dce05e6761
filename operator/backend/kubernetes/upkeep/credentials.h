// The Secrets with a cluster's password and with the certificates of its admin service.
#pragma once

#include <memory>
#include <string>

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// The nodes keep the password that they were started with, and NAME-app always names that one.
void keep_password(Upkeep& upkeep);

// For a paused cluster it only renews certificates that exist.
void keep_certificates(Upkeep& upkeep);

// For the nodes' admin service, from the Secret of the authority.
std::shared_ptr<const AdminCredentials> credentials_in(const json& secret);

// Why no node may be started yet; empty: its Secrets are there.
std::string missing_secret(const Upkeep& upkeep);

}  // namespace guccho::ops::kubernetes
