"""A reader who breaks a model's assumption is told which one, whereas nbval, which sends no metadata, gets an error."""

from jupyter_client.manager import run_kernel

EXPERIMENT = {
    "tags": ["experiment"],
    "disagrees": {
        "loss_probability = 0.05": "The model assumes that no message is lost.",
        'faults = [Crash("a", 0)]': "The model assumes no faults.",
    },
}
CLAIM = "claim('messages', predicted=6, simulated=7)"


def test_a_disagreement_raises_until_a_reader_runs_an_experiment_and_then_names_the_assumption():
    with run_kernel() as client:

        def run(code, metadata):
            client.session.metadata, messages = metadata, []
            reply = client.execute_interactive(code, output_hook=messages.append, stop_on_error=False, timeout=120)
            return reply["content"]["status"], "".join(each["content"].get("text", "") for each in messages)

        run("from distlib import claim", {})
        run("loss_probability, faults = 0.2, []", {})
        assert run(CLAIM, {}) == ("error", "")

        run("loss_probability, faults = 0.2, []", EXPERIMENT)
        status, printed = run(CLAIM, {})
    assert status == "ok"
    assert printed.startswith("✗ messages: predicted 6, simulated 7.")
    assert printed.endswith("\nThe model assumes that no message is lost. Check `loss_probability`.\n")
    assert "no faults" not in printed
