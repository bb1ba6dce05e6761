"""Tests that need root: they mount disks, filter packets and install packages, in namespaces of their own."""
