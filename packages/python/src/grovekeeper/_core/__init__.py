"""The client logic. It runs on one background event loop, and serves both the blocking and the asyncio API."""
