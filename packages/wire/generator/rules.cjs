// @ts-check
'use strict';
/**
 * What the generator needs to know beyond proto/. A new field needs no entry. A message outside grove.v1 is named with a prefix, such as
 * `peer.Vote`. A field is named `Message.field`, and `*` stands for either part.
 */

/** @type {(message: string, ...fields: string[]) => string[]} */
const fieldsOf = (message, ...fields) => fields.map((field) => `${message}.${field}`);

/** @type {Record<string, string>} The messages and enums whose TypeScript type has another name. */
exports.typeNames = {
  ...{ GetServerInfoResponse: 'ServerInfo', StatusResponse: 'ReplicaStatus', ExamineResponse: 'Examination', Member: 'ClusterMember' },
  ...{ ChangeMembersResponse: 'Membership', SnapshotHeader: 'SavedSnapshotHeader', GetHistoryInfoResponse: 'HistoryInfo' },
  ...{ ListTrafficResponse: 'Traffic', ListSessionsResponse: 'SessionsPage', EventType: 'WatchEventType', WatchEvent: 'ReceivedEvent' },
  ...{ 'peer.Progress': 'PeerProgress', 'peer.RelayRequest': 'PeerRelayRequest', 'peer.RelayResponse': 'PeerRelayResponse' },
  ...{ 'peer.MembershipChange': 'PeerMembershipChange' },
};

/** @type {Record<string, string>} The fields whose property has another name. */
exports.renamed = {
  'RemoveWatchesRequest.type': 'watcherType',
  'CheckWatchesRequest.type': 'watcherType',
  'SetWatchesRequest.asZookeeper': 'asZooKeeper',
  'CallOptions.consistency': 'linearizable',
};

/**
 * Encoding throws if one of these fields is missing, so that a mistake in untyped code cannot send an empty ACL or a quota of 0. `*` stands
 * only for the requests of operations here. Their other fields are `sparse`.
 */
exports.required = [
  ...fieldsOf('*', 'path', 'prefix', 'data', 'kind', 'sequential', 'version', 'aversion', 'parts', 'quota', 'credential', 'next', 'mode'),
  ...fieldsOf('SetWatchesRequest', 'relativeZxid', 'dataPaths', 'existsPaths', 'childPaths', 'persistentPaths', 'persistentRecursivePaths'),
  ...['SetAclRequest.acl', ...fieldsOf('Acl', 'rights', 'identity'), ...fieldsOf('Identity', 'scheme', 'id')],
  ...[...fieldsOf('Credential', 'scheme', 'credential'), ...fieldsOf('Quota', 'countHard', 'countSoft', 'bytesHard', 'bytesSoft')],
];

/** The fields that the TypeScript API documents as absent, rather than zero, false, empty or null. */
exports.sparse = [
  ...[
    'GetDataResponse.noData',
    'Child.noData',
    'SubtreeNode.noData',
    'SubtreeNode.unreadable',
    '*.nextPageToken',
    '*.clientName',
    '*.partial',
  ],
  ...['DeleteResponse.deleted', 'GetChildrenResponse.entries', 'SessionDetails.identities', 'ListTrafficResponse.identities'],
  ...fieldsOf('WatchEvent', 'cursor', 'data', 'stat', 'previousData', 'dataAbsent', 'previousDataAbsent', 'noData', 'noPreviousData'),
  ...fieldsOf('WatchResponse', 'clearPrefixes', 'consistent', 'clusterId'),
  ...fieldsOf('StatusResponse', 'clusterId', 'observer', 'notUpReason', 'importPhase', 'returnedZxid'),
  ...fieldsOf('GetHistoryInfoResponse', 'dataCopies', 'mayHideZnodes', 'liftedDenials'),
  ...fieldsOf('ChangeMembersRequest', 'featureLevel', 'observing', 'promoting', 'replacing'),
  ...['ChangeMembersResponse.dryRun', 'Member.observer', 'Member.replaced', 'ExamineResponse.settings', 'ExamineResponse.peerCas'],
  ...['ListChangesRequest.writer', 'RestoreRequest.allowPartial'],
  ...[
    'GetServerInfoResponse.clusterId',
    'SnapshotHeader.clusterUuid',
    'ImportStateRequest.exportStep',
    'ImportStateRequest.lastSourceZxid',
  ],
];

/** The fields that the reference of the TypeScript API leaves out, because only Grove's own tools set them. */
exports.internal = fieldsOf('*', 'forRecipe', 'nextSequence', 'expectedAversion', 'expectedCzxid', 'asOwner');

/** The fields for which an empty value differs from none, although they are not declared `optional`. */
exports.optional = ['WatchEvent.data', 'WatchEvent.previousData'];

/** Expected versions. Both absence and -1 mean any version, and decode as null. */
exports.versions = [
  ...['DeleteRequest.version', 'SetDataRequest.version', 'CheckRequest.version', 'SetAclRequest.aversion', '*.expectedAversion'],
  'ChangeMembersRequest.version',
];

/** @type {Record<string, string>} The fields that are computed from the message `m` when it is encoded, and are not decoded. */
exports.derived = { 'Acl.noRights': 'm.rights === 0', 'PastZnode.unreadable': 'm.stat === null' };

/** The message fields that decode as an empty message if they are absent, by type or by name. All others decode as null. */
exports.neverNull = [
  ...['CallOptions', 'Credential', 'Identity', 'HistoryPoint', 'HistoryRange', 'Quota', 'TrafficShare', 'ExamineResponse.status'],
  'PersistentWatch.watch',
  ...['Create', 'Exists', 'GetData', 'SetData', 'Put', 'GetChildren', 'SetAcl', 'GetAcl', 'AdvanceSequence'].map(
    (of) => `${of}Response.stat`,
  ),
];

/** The int64 fields of requests and of peer messages that may be negative. In their other fields, a negative value is malformed. */
exports.signed = [
  ...['CreateRequest.ttlMs', '*.expectedMzxid', '*.expectedCzxid', 'Quota.*', 'ChangeMembersRequest.version', 'Moment.*'],
  ...['PutItemRequest.delayMs', 'ReleaseItemRequest.*', '*.wallMs'],
];

/** The enums that decode as numbers. The others decode as camelCase names. */
exports.numericEnums = ['ErrorCode', 'peer.EntryKind'];

/** @type {Record<string, Record<number, unknown>>} What some values of an enum decode as. Otherwise, the value 0 is like an unknown one. */
exports.enumValues = {
  NodeKind: { 0: 'persistent' },
  HoldKind: { 0: 'exclusive' },
  Consistency: { 0: false, 1: undefined, 2: true },
};

/** @type {Record<string, unknown>} What an unknown enum value decodes as. In other fields, it makes the message malformed. */
exports.unknownValues = {
  ...{ 'Stat.kind': 'unknown', 'WatchEvent.type': null, 'HoldRequest.kind': null },
  ...{ 'Finding.severity': 'problem', 'RelayFailure.kind': 'unsupported', 'StatusResponse.importPhase': undefined },
  ...{ 'CallOptions.consistency': false, 'Request.consistency': false },
};

const relayed = ['status', 'examine', 'listSessions', 'listTraffic', 'transferLeadership', 'getHistoryInfo', 'recordBackup'];

/** The message fields that stay encoded. A recursive field must be listed here, so that the input cannot control the depth of the stack. */
exports.opaque = [
  ...['ChangeMembersRequest.dryRun', 'CompleteItemRequest.parts'],
  ...[...fieldsOf('RelayRequest', ...relayed), ...fieldsOf('RelayResponse', ...relayed)],
];

/** @type {Record<string, number>} How many elements of a message's lists are kept. The server rejects a list of this length. */
exports.listLengthMax = { ChangeMembersRequest: 100, CallOptions: 1_000 };

/** @type {Record<string, string[]>} The messages that also get a view, with the length-delimited fields and oneofs that the view decodes. */
exports.views = {
  ...{ SessionRequest: ['start', 'ping'], Request: [], Item: [], Answer: ['message', 'cause', 'missedEvents'], WatchEvent: [] },
  ...{ MultiPartResult: [], MultiReadPartResult: [], SubtreeNode: [], AddWatchRequest: [], Stat: [], Acl: [], Identity: [], Quota: [] },
};

/**
 * The views that reject a field of the wrong wire type, and an integer that does not fit. The state machine has always read these
 * messages like that, and must replay old logs identically.
 */
exports.strictViews = ['Acl', 'Identity', 'Quota'];

/** @type {Record<string, string>} The fields that share a property of `OperationView`, because the tree treats them alike. */
exports.viewNames = {
  'GetEphemeralsRequest.prefix': 'path',
  'SetAclRequest.aversion': 'version',
  'AdvanceSequenceRequest.next': 'nextSequence',
};
