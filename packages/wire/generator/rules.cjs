// @ts-check
'use strict';
/**
 * What the generated codecs need to know beyond proto/. A message of grove.peer.v1 is named `peer.Message`. A field is named
 * `Message.field`; `Message.*` names all of its fields.
 */

/** @type {(message: string, ...fields: string[]) => string[]} */
const fieldsOf = (message, ...fields) => fields.map((field) => `${message}.${field}`);

/** The methods whose request and response get a codec, together with the messages that these contain. See also `lastOccurrenceOnly`. */
exports.methods = [
  ...['OpenSession', 'KeepAlive', 'CloseSession', 'GetServerInfo', 'Watch', 'Hold', 'FollowHolders'],
  ...['PutItem', 'TakeItem', 'CompleteItem', 'ReleaseItem', 'EnterBarrier', 'LeaveBarrier'],
  ...['Status', 'InitializeCluster', 'ListMembers', 'ChangeMembers', 'TransferLeadership', 'SaveSnapshot', 'TerminateSession'],
  ...['ListSessions', 'ListTraffic', 'Examine', 'RecordBackup'],
  ...['GetHistoryInfo', 'ListChanges', 'ReadAt', 'Diff', 'Restore', 'PurgeHistory'],
];

/** The other messages that get a codec, besides the requests and results of operations. */
exports.messages = [
  ...['ImportStateRequest', 'ImportStateResponse', 'RelayRequest', 'RelayResponse'],
  ...['peer.ControlRequest', 'peer.AppendRequest', 'peer.SnapshotRequest'],
  ...['peer.RelayRequest', 'peer.RelayResponse', 'peer.ReadMissedEventsRequest', 'peer.ReadMissedEventsResponse'],
  ...['peer.SessionOpened', 'peer.SessionAttached', 'peer.SessionAuthenticated', 'peer.SessionsExpired', 'peer.SilentSessions'],
  ...['peer.ZnodesReaped', 'peer.FeatureLevelRaised'],
];

/**
 * If a field that is not a list occurs several times, every occurrence must be valid. These fields, and all fields of the messages of
 * `methods`, are the exception: only their last occurrence is decoded.
 */
exports.lastOccurrenceOnly = ['CreateRequest.kind', 'AddWatchRequest.mode', 'RemoveWatchesRequest.type', 'CheckWatchesRequest.type'];

/** Messages that the hot path also uses, and their decoded types. message-codec.ts calls their hand-written codecs. */
exports.handWritten = {
  Acl: "import('../client/acl').Acl",
  Identity: "import('../client/acl').Identity",
  Credential: "import('../client/acl').Credential",
  Stat: "import('../client/stat').Stat",
  CallOptions: "Required<import('../client/call-options').CallOptions>",
};

/** Fields that use a generated codec despite `handWritten`. Unlike other methods, Watch accepts negative numbers in its CallOptions. */
exports.notHandWritten = ['WatchRequest.call', 'CallOptions.credentials'];

/** The message types and the fields that decode as an empty message if they are absent. All others decode as null. */
exports.neverNull = [
  ...['CallOptions', 'Credential', 'HistoryPoint', 'HistoryRange', 'Quota', 'TrafficShare'],
  ...['SetAclResponse.stat', 'GetAclResponse.stat', 'AdvanceSequenceResponse.stat'],
];

/** Fields that are treated as `optional` although they are not declared so, and are therefore written even if they are zero. */
exports.optional = ['ImportedSession.id'];

/** Enums that decode as camelCase names. An unspecified or unknown value makes the message malformed. Other enums decode as numbers. */
exports.namedEnums = [
  'Role',
  'HoldState',
  'ChangeType',
  'ChangeCause',
  'RestoreAction',
  'NodeKind',
  'EventType',
  'WatchMode',
  'WatcherType',
];

/** Named enums whose unspecified value is valid, and what it decodes as. */
exports.unspecified = { NodeKind: 'persistent', WatcherType: null };

/** Expected versions. Both absence and -1 mean any version, and decode as null. */
exports.versions = ['DeleteRequest.version', 'SetDataRequest.version', 'CheckRequest.version', 'SetAclRequest.aversion'];

/** Fields whose property has another name. */
exports.renamed = {
  'RemoveWatchesRequest.type': 'watcherType',
  'CheckWatchesRequest.type': 'watcherType',
  'SetWatchesRequest.asZookeeper': 'asZooKeeper',
};

/** Lists that are written packed. Others are not, because older clients read TrafficShare.session_ids only in the unpacked encoding. */
exports.packed = ['AddWatchRequest.types', 'peer.SessionsExpired.*', 'peer.SilentSessions.*'];

/** Enum fields that are read like an int64 that must not be negative, instead of being truncated to 32 bits. */
exports.unsigned = ['ImportStateRequest.exportStep'];

/** The int64 fields that may be negative. In any other, a negative value makes the message malformed. */
exports.signed = [
  ...['OpenSessionResponse.*', 'KeepAliveRequest.*', 'KeepAliveResponse.*', 'CloseSessionRequest.*', 'CloseSessionResponse.*'],
  ...['GetServerInfoResponse.*', 'StatusResponse.*', 'SnapshotHeader.*', 'SessionDetails.*', 'ExamineResponse.figures'],
  ...['ChangeMembersRequest.version', 'Moment.*', 'HistoryPoint.*', 'Change.timeMs', 'CallOptions.*'],
  ...['CreateRequest.*', 'DeleteRequest.*', 'PutRequest.*', 'SetAclRequest.*', 'GetAllChildrenNumberResponse.*', 'Quota.*', 'QuotaUse.*'],
  ...['peer.VoteReply.wallMs', 'peer.HeartbeatReply.wallMs', 'PutItemRequest.delayMs', 'ReleaseItemRequest.*'],
];

/** Fields that are omitted from the decoded object if they are zero, false or empty. An `optional` field is omitted if absent. */
exports.omittedIfZero = [
  ...['GetServerInfoResponse.clusterId', 'StatusResponse.clusterId', 'StatusResponse.observer', 'SnapshotHeader.clusterUuid'],
  'StatusResponse.notUpReason',
  ...['peer.Probe.joinsOnly', 'peer.PeerHello.featureLevelMin', 'peer.Progress.receivedMessages', 'peer.DigestSamples.hasOlderVoter'],
  ...['Member.observer', 'Member.replaced', 'ChangeMembersResponse.dryRun'],
  ...fieldsOf('ChangeMembersRequest', 'featureLevel', 'observing', 'promoting', 'replacing'),
  ...fieldsOf('WatchRequest', 'initialState', 'maxDepth'),
  ...fieldsOf('WatchResponse', 'clearPrefixes', 'consistent'),
  ...['FollowHoldersRequest.heartbeatIntervalMs', 'ListTrafficResponse.identities'],
  ...['ListChangesRequest.writer', 'GetHistoryInfoResponse.dataCopies', 'RestoreRequest.allowPartial'],
  ...['SessionDetails.clientName', 'SessionDetails.identities', 'TrafficShare.clientName'],
  ...['GetHistoryInfoRequest.path', 'ImportStateRequest.lastSourceZxid'],
  ...fieldsOf('CreateRequest', 'ttlMs', 'acl', 'parents', 'noData', 'forRecipe'),
  ...fieldsOf('DeleteRequest', 'subtree', 'expectedMzxid', 'breakLocks'),
  ...fieldsOf('PutRequest', 'acl', 'parents', 'expectedMzxid', 'forRecipe'),
  ...fieldsOf('GetChildrenRequest', 'pageSize', 'pageToken', 'withData', 'withStat', 'skipTag'),
  ...fieldsOf('GetSubtreeRequest', 'pageSize', 'pageToken', 'withoutData', 'maxDepth', 'ephemeralOnly'),
  ...fieldsOf('AddWatchRequest', 'types', 'withData', 'withPreviousData'),
  ...fieldsOf('SetWatchesRequest', 'cursor', 'persistentWatches', 'asZookeeper'),
  ...['SetDataRequest.noData', 'SetAclRequest.expectedCzxid', 'RemoveWatchesRequest.type', 'CheckWatchesRequest.type'],
  ...['peer.Vote.voterIncarnation', 'peer.VoteReply.wallMs', 'peer.HeartbeatReply.wallMs', 'peer.MembershipChangeReply.dryRun'],
  ...fieldsOf('peer.TimeoutNow', 'checksDisk', 'leaderBytesPerSecond'),
  ...fieldsOf('peer.SessionReport', 'leaderPriority', 'connectedMembers', 'canWait'),
  ...['peer.SessionReportReply.index', 'peer.Probe.settings', 'peer.ProbeReply.closed'],
  ...fieldsOf('peer.SnapshotChunk', 'confirmed', 'source'),
  ...fieldsOf('peer.SessionAttached', 'superuser', 'generation'),
];

/** Fields that are encoded but not decoded, because another field implies their value or only the tree's decoder needs them. */
exports.writeOnly = [
  ...['PastZnode.unreadable', 'CreateRequest.nextSequence'],
  ...fieldsOf('DeleteRequest', 'expectedAversion', 'asOwner'),
  ...fieldsOf('CheckRequest', 'expectedAversion', 'expectedCzxid'),
];

const relayed = ['status', 'examine', 'listSessions', 'listTraffic', 'transferLeadership', 'getHistoryInfo', 'recordBackup'];

/** Message fields that stay encoded. A recursive field must be listed here, so that the input cannot control the depth of the stack. */
exports.opaque = [
  'ChangeMembersRequest.dryRun',
  'CompleteItemRequest.parts',
  ...fieldsOf('RelayRequest', ...relayed),
  ...fieldsOf('RelayResponse', ...relayed),
];

/**
 * The maximum number of elements that are decoded from each list of a message. Each limit exceeds the length of any valid list, so the
 * server still rejects a truncated list.
 */
exports.listLengthMax = { ChangeMembersRequest: 100, CallOptions: 1_000 };
