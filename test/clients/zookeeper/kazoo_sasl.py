"""Runs kazoo's own SASL tests, unchanged, against the servers on the command line instead of a ZooKeeper that kazoo would start."""
import sys
from types import ModuleType, SimpleNamespace

import pytest

# Stub out the module that starts ZooKeeper, which needs Java keystore libraries.
launcher = ModuleType("kazoo.testing.common")
launcher.ZookeeperCluster = None
sys.modules[launcher.__name__] = launcher

from kazoo.testing import harness  # noqa: E402

harness.get_global_cluster = lambda: [SimpleNamespace(address=address, running=True) for address in sys.argv[1:]]


class Report:
    def pytest_runtest_logreport(self, report):
        if report.when == "call" and report.passed:
            print("\nok", report.nodeid.split("::", 1)[1])


sys.exit(pytest.main(["-q", "-p", "no:cacheprovider", "--pyargs", "kazoo.tests.test_sasl", "-k", "Digest"], plugins=[Report()]))
