"""Drive Raft servers by hand, choosing which of them hear each other."""

from distlib.client import Request
from distlib.consistency import consensus
from distlib.node import Send


def deliver(nodes, sender, effects, among):
    """Deliver messages among the named servers until none is left, and return all that were sent."""
    sent = [(sender, each) for each in effects if isinstance(each, Send)]
    for source, send in sent:
        if send.target in among.split():
            nodes[send.target], more = nodes[send.target].on_message(source, send.message)
            sent += [(send.target, each) for each in more if isinstance(each, Send)]
    return [send for _, send in sent]


def time_out(nodes, among, times=1):
    """Fire the timer of the first server in `among`."""
    name, sent = among.split()[0], []
    for _ in range(times):
        nodes[name], effects = nodes[name].on_timer("timeout")
        sent += deliver(nodes, name, effects, among)
    return sent


def ask(nodes, client, among, operation=("add", 1)):
    """Send a request to the first server in `among`, and return its result, if any."""
    sent = deliver(nodes, client, [Send(among.split()[0], Request(1, operation))], among)
    return next((each.message.result for each in sent if each.target == client), None)


def started(count, server, **options):
    """Return a cluster that s1 leads, and one more server that waits to be added."""
    newcomer = f"s{count + 1}"
    nodes = consensus.servers(count, server, **options) | {newcomer: server(newcomer, (), **options)}
    nodes = {name: node.on_start(None)[0] for name, node in nodes.items()}
    time_out(nodes, " ".join(nodes))
    return nodes
