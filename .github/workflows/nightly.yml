# Every tier each night, whatever its stamp says, and with seeds that no earlier night had. See CONTRIBUTING.md.
name: nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      tiers: >-
        ${{ '["quick", "lint", "kubernetes-smoke", "sim", "asan", "tsan", "whole-sim", "kubernetes", "system", "long",
        "mutants", "suites", "fuzz", "extended"]' }}
      options: --seed ${{ github.run_number }}
      minutes: 330
