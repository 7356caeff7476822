"""One link per endpoint, which the sessions of a client share while they renew at every endpoint."""

from .link import Link
from .route import Route


class RenewalLinks:
    """Each renewing session enters this context. The links close when the last one has left."""

    def __init__(self, route: Route) -> None:
        self._route = route
        self._links: dict[str, Link] = {}
        self._sessions = 0

    def __enter__(self) -> None:
        self._sessions += 1

    def __exit__(self, *_: object) -> None:
        self._sessions -= 1
        if not self._sessions:
            for link in list(self._links.values()):
                self._retire(link)

    def link(self, endpoint: str) -> Link:
        if endpoint not in self._links:
            self._links[endpoint] = self._route.new_link(endpoint)
        return self._links[endpoint]

    def abandon(self, link: Link) -> None:
        if self._links.get(link.endpoint) is link:
            link.skip_address()
            self._retire(link)

    def _retire(self, link: Link) -> None:
        del self._links[link.endpoint]
        link.retire()
