"""A Gunicorn configuration that patches the master. If the application does that, the master never reaps a worker."""

from gevent import monkey

monkey.patch_all()
