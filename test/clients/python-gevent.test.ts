import { testPythonFrameworks } from './python-frameworks';

testPythonFrameworks('the Python client works under gevent, and refuses eventlet', 'requirements-gevent.txt', ['test_gevent.py']);
