# Run `npm install PATH/steplog-0.7.0.tgz` in this directory first. pytest.ini has the plugin's path.
pytest_plugins = ["steplog_pytest"]
