"""The blocking API. Every module except `_bridge` is generated from the module of the same name in `aio`."""
