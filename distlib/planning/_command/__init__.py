"""The planning command: the readers of deployment files and of lists of outages, and the reports on them."""
