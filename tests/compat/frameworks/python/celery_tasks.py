"""The application that Celery's worker and its caller both import."""

from celery import Celery
from jobs import TAGGED, URL

app = Celery("tasks", broker=URL, backend=URL)
if TAGGED:
    app.conf.broker_transport_options = app.conf.result_backend_transport_options = {"global_keyprefix": "{celery}"}


@app.task
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)
