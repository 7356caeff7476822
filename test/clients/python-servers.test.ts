import { testPythonFrameworks } from './python-frameworks';

testPythonFrameworks('the Python client works under Gunicorn, Celery, FastAPI and gevent with a recent grpcio', 'requirements.txt', ['.']);
