"""What the process tests and the benchmarks share. tests/README.md has an overview."""
