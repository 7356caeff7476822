"""Which results of a resent read are delivered after a later write was applied."""

from __future__ import annotations

from collections import deque

import pytest
from google.protobuf.text_format import Parse

from grovekeeper._proto import coordination_pb2 as pb
from grovekeeper._session.overtaking import mark_overtaken, predates_later_writes
from grovekeeper._session.queue import Queue, Request
from grovekeeper._session.session import Session

EXISTS, MISSING = 'exists {path: "/a/b1"}', "code: ERROR_CODE_NONODE"
OLD, NEW = "exists {stat {mzxid: 5 aversion: 3}}", "exists {stat {mzxid: 5 pzxid: 6}}"
ACL, OLD_ACL = 'get_acl {path: "/a"}', "get_acl {stat {mzxid: 5 aversion: 3}}"
BOTH = 'multi_read {parts {exists {path: "/x"}} parts {exists {path: "/y"}}}'
ONE_MISSING = f"multi_read {{results {{{OLD}}} results {{{MISSING}}}}}"
EPHEMERALS, QUOTAS = 'get_ephemerals {prefix: "/a/b"}', 'list_quotas {path: "/a/b"}'
SUBTREE = 'get_subtree {path: "/a"}'
HIDDEN = 'get_subtree {nodes {path: "/a" stat {mzxid: 5}} nodes {path: "/a/b" unreadable: true}}'


@pytest.mark.parametrize(
    ("read", "answer", "write", "is_delivered"),
    [
        (EXISTS, OLD, 'set_data {path: "/a"}', True),
        (EXISTS, NEW, 'set_data {path: "/x"}', False),
        (EXISTS, OLD, 'advance_sequence {path: "/a/b1"}', False),
        (EXISTS, OLD, 'set_data {path: "/zookeeper/access"}', False),
        (ACL, OLD_ACL, 'set_acl {path: "/x"}', True),
        (ACL, OLD_ACL, 'set_acl {path: "/a"}', False),
        (EXISTS, MISSING, 'delete {path: "/a/b"}', True),
        (EXISTS, MISSING, 'delete {path: "/a/b1"}', False),
        (EXISTS, MISSING, 'multi {parts {create {path: "/x"}} parts {delete {path: "/a"}}}', False),
        (EXISTS, MISSING, 'create {path: "/a/b1/c"}', False),
        (EXISTS, MISSING, 'create {path: "/a/b" sequential: true}', False),
        (EXISTS, MISSING, 'create {path: "/a/c" sequential: true}', True),
        (BOTH, ONE_MISSING, 'delete {path: "/x/z"}', True),
        (BOTH, ONE_MISSING, 'delete {path: "/y"}', False),
        (EPHEMERALS, "get_ephemerals {}", 'set_data {path: "/a/b1"}', True),
        (EPHEMERALS, "get_ephemerals {}", 'delete {path: "/a/b1"}', False),
        (QUOTAS, 'list_quotas {quotas {path: "/a"}}', 'create {path: "/x"}', True),
        (QUOTAS, 'list_quotas {quotas {path: "/a"}}', 'create {path: "/a/c"}', False),
        (SUBTREE, HIDDEN, 'set_data {path: "/x"}', True),
        (SUBTREE, HIDDEN, 'set_data {path: "/a/b"}', False),
    ],
)
def test_a_result_is_delivered_unless_it_may_show_the_write(
    read: str, answer: str, write: str, is_delivered: bool
) -> None:
    assert is_result_delivered(read, answer, write, is_strict=True) == is_delivered


GET, CHANGED = 'get_data {path: "/a"}', "get_data {stat {mzxid: 6}}"
NAMES, NEW_NAMES = 'get_children {path: "/a"}', "get_children {stat {mzxid: 5 pzxid: 6}}"


@pytest.mark.parametrize(
    ("read", "answer", "write", "is_delivered"),
    [
        (GET, CHANGED, 'put {path: "/x"}', True),
        (GET, CHANGED, 'set_data {path: "/"}', True),
        (GET, CHANGED, 'set_data {path: "/a/b"}', True),
        (GET, CHANGED, 'multi {parts {check {path: "/a"}} parts {create {path: "/x"}}}', True),
        (GET, CHANGED, 'set_data {path: "/a"}', False),
        (GET, CHANGED, 'create {path: "/a/b"}', False),
        (GET, CHANGED, 'set_data {path: "/zookeeper/access"}', False),
        (EXISTS, OLD, 'set_data {path: "/a/b1"}', True),
        (EXISTS, MISSING, 'set_data {path: "/a"}', True),
        (EXISTS, MISSING, 'delete {path: "/a"}', False),
        (NAMES, NEW_NAMES, 'set_data {path: "/a/b"}', True),
        ('get_children {path: "/a" with_data: true}', NEW_NAMES, 'set_data {path: "/a/b"}', False),
        (SUBTREE, HIDDEN, 'set_data {path: "/a/b"}', False),
        (QUOTAS, 'list_quotas {quotas {path: "/a"}}', 'create {path: "/a/c"}', False),
    ],
)
def test_an_awaited_read_fails_only_if_the_write_can_have_changed_it(
    read: str, answer: str, write: str, is_delivered: bool
) -> None:
    assert is_result_delivered(read, answer, write, is_strict=False) == is_delivered


def is_result_delivered(read: str, answer: str, write: str, is_strict: bool) -> bool:
    session = Session(Queue(), 4, [], True, lambda: None)

    def request(text: str, sequence: int) -> Request:
        built = Request(session, Parse(text, pb.Request()).SerializeToString(), sequence > 0)
        built.sequence, built.is_ordered, built.is_strict = sequence, True, is_strict
        return built

    resent = request(read, 0)
    mark_overtaken(deque([resent, request(write, 1), request('delete {path: "/"}', 2)]), 1)
    # The next session no longer has the first write in its queue.
    mark_overtaken(deque([resent, request('delete {path: "/unrelated"}', 1)]), 1)
    return predates_later_writes(resent, Parse(answer, pb.Answer()), 5)
