"""Mathematics that several chapters share: latency distributions, queueing formulas and confidence intervals."""
