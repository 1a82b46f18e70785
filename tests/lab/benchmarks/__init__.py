"""The runs and tables of benchmarks that have tests of their own."""
