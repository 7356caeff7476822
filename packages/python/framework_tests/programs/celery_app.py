import os

import work
from celery import Celery

app = Celery(broker="filesystem://")
app.conf.broker_transport_options = {
    **dict.fromkeys(("data_folder_in", "data_folder_out", "control_folder"), os.environ["BROKER_DIRECTORY"]),
    "polling_interval": 0.1,
}
app.conf.worker_enable_remote_control = False
app.conf.worker_prefetch_multiplier = 10
increment = app.task(work.increment, name="increment")
