// diagnosis/acl_findings.h
//
// Stored ACLs that do not match what they name.
//
// Pure.
#pragma once

#include "diagnosis/findings.h"
#include "metadata/metadata_image.h"

namespace quorate {

// One finding for each. Only a DENY that no upgrade repairs counts as a problem.
WhyFindings IneffectiveAcls(const MetadataImage& image);

}  // namespace quorate
