// The user's profile in ~/.aws/config and ~/.aws/credentials.
#pragma once

#include <map>
#include <string>

#include "node/base/result.h"

namespace guccho::transfer {

// The names are in lower case.
using AwsProfile = std::map<std::string, std::string>;

// The profile of $AWS_PROFILE, or the default one. A missing file is no error.
Result<AwsProfile> read_aws_profile();

}  // namespace guccho::transfer
