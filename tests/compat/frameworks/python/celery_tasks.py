"""The application that Celery's worker and its caller both import."""

from celery import Celery
from jobs import URL

app = Celery("tasks", broker=URL, backend=URL)


@app.task
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)
