import { testPythonFrameworks } from './python-frameworks';

testPythonFrameworks(
  'the Python client works with the oldest grpcio and protobuf that it accepts',
  '../requirements-minimum.txt',
  ['credentials', 'failover', 'history', 'process', 'recipes', 'timeliness', 'tree'].map((name) => `../tests/test_${name}.py`),
);
