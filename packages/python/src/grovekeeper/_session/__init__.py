"""The protocol logic of the Session stream. It has no I/O, no threads and no clock.

Its caller passes in frames and the time, and must serialize all calls that concern one queue. Callbacks run within
those calls.
"""
