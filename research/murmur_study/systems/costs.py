"""What a token costs in theory, for systems that did not run.

They wait for the network as their papers and sources say: a pipeline passes each token on from part
to part and back; ZeRO-3 gathers the other hosts' weights layer by layer (Rajbhandari et al. 2020,
"ZeRO").
"""

from murmur_study.model_files import bytes_of


def token_s(system, alone_s, link, weights):
    """Seconds for a token; None for a system without such a formula. `alone_s`: on one device.
    `weights`: the model's."""
    round_trip_s = link.rtt_ms / 1000
    half_of_weights_s = bytes_of(weights.gguf) * 8 / 2 / (1e6 * link.mbit_per_s)
    return {
        "vLLM, pipeline over 2 devices": alone_s + round_trip_s,
        "DeepSpeed ZeRO-3, 2 devices": (
            alone_s + half_of_weights_s + weights.layers * round_trip_s / 2
        ),
    }.get(system)
