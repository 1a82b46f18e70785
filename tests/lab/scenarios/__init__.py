"""NAME.py has the scenarios and steps of tests/system/test_NAME.py that other scripts run too."""
