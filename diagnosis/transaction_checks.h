// diagnosis/transaction_checks.h
//
// Open transactions that hold back consumers with read_committed.
#pragma once

#include "admin/partial.h"
#include "diagnosis/finding/finding.h"

namespace quorate {

// Adds the transactions that the groups of `findings` wait for, as problems. With `all_long_ones`,
// it also adds the others that have been open for long, as notes.
void AddOpenTransactions(BrokerClients& clients, bool all_long_ones, WhyFindings* findings,
                         Gaps* gaps);

}  // namespace quorate
