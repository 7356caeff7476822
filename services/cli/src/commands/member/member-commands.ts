import type { Command } from 'commander';
import { lazily, parseInteger, type ToAction } from '../declaration';

const addMembers = lazily(async () => (await import('./member.ts')).addMembers);
const demoteMembers = lazily(async () => (await import('./member.ts')).demoteMembers);
const initialize = lazily(async () => (await import('./init.ts')).initialize);
const showMembers = lazily(async () => (await import('./member.ts')).showMembers);
const moveMembers = lazily(async () => (await import('./member.ts')).moveMembers);
const promoteMembers = lazily(async () => (await import('./member.ts')).promoteMembers);
const raiseLevel = lazily(async () => (await import('./member.ts')).raiseLevel);
const removeMembers = lazily(async () => (await import('./member.ts')).removeMembers);

const initHelp = `
Replicas with empty data directories wait until you run this command, once, for the whole cluster. Every replica in
their --members must be running, and all must agree on --members, client TLS and the superuser. If a cluster exists,
nothing changes.

If the replicas have a superuser, this command requires its credentials. With TLS, the new cluster is closed: only
the superuser can access data until you run \`grove access grant\`.

If a cluster has lost its data, recover it instead (grove-replica recover --help). A new cluster is empty, and its
fencing tokens and sequence numbers start again.

Exit codes: 0 the cluster exists and has a leader; 1 otherwise.`;

const memberHelp = `
Membership changes require a superuser's certificate (--tls-cert) or credential (--auth).
Each change is atomic. It fails with NEWCONFIGNOQUORUM if the reachable voters would not form a quorum. Use
--dry-run to check this first and to see which replicas lag.

  - An added replica is listed as "awaited" until it connects. It then becomes a learner, which serves clients
    but does not vote, and is promoted to voter automatically after it catches up. Start it before or after the
    command, with an empty --data-dir and a --members list of the existing members and itself.
  - With --replace, the old voters leave in the same step in which the last new replica becomes a voter, so fault
    tolerance is not reduced if a new replica never starts.
  - An observer serves reads, watches and writes, but never votes, so it does not slow down writes. Use observers
    for remote sites or to scale reads.
  - A leader transfers leadership before it is removed. A removed replica serves no clients, so stop it. It can be
    added again with its old data directory or an empty one.
  - The existing replicas need no change to their --members setting as long as they keep their data. Update
    --members before you start one of them with an empty data directory.

Examples:
  grove member add 4=h4:7420            add replica 4 with peer port 7420 and client port 7410
  grove member add 4=h4:7420/h4:9000    add replica 4 with client port 9000
  grove member add 4=h4:7420 5=h5:7420 --replace 1 2
                                        replace voters 1 and 2 with 4 and 5
  grove member add 6=h6:7420 --observer
  grove member remove 2 3 --dry-run     check whether the removal is safe
  grove member move 3=newhost:7420      move replica 3, with or without its data`;

const raiseHelp = `
After an upgrade, Grove keeps applying and storing entries as the previous version did, so mixed versions work
together and you can still downgrade. New log and storage formats are enabled only by raising the feature level.

This command raises the feature level to LEVEL, or by default to the highest level that any member
supports, or to 7 if the cluster is below it. Every member must support that level.
Requires a superuser's certificate (--tls-cert) or credential (--auth).

WARNING: This cannot be undone. Older versions of Grove can no longer replicate from the cluster, and they refuse
to start with its data.

A new cluster starts at the highest level. grove status and grove member list show the current level.`;

export function addMemberCommands(program: Command, toAction: ToAction): void {
  program.command('init').description('bootstrap a new cluster').addHelpText('after', initHelp).action(toAction(initialize));
  const member = program.command('member').description('list and change cluster members').addHelpText('after', memberHelp);
  const addChange = (name: string, description: string): Command =>
    member
      .command(name)
      .description(description)
      .option(
        '-v, --version <number>',
        'fail unless the current membership version, shown by grove member list, equals this number',
        parseInteger,
      )
      .option('--dry-run', 'show the resulting membership and whether the change is safe, without changing anything')
      .addHelpText('after', memberHelp);

  member.command('list').description('list the members with their roles and addresses').action(toAction(showMembers));
  addChange('add <N=HOST:PEERPORT[/HOST:CLIENTPORT]...>', 'add replicas to the cluster')
    .option('--observer', 'add the replicas as non-voting observers')
    .option('--replace <N...>', 'remove these voters when the new replicas become voters')
    .action(toAction(addMembers));
  addChange('remove <N...>', 'remove replicas from the cluster').action(toAction(removeMembers));
  addChange('move <N=HOST:PEERPORT[/HOST:CLIENTPORT]...>', 'change the addresses of members').action(toAction(moveMembers));
  addChange('promote <N...>', 'turn observers into voters').action(toAction(promoteMembers));
  addChange('demote <N...>', 'turn voters into observers').action(toAction(demoteMembers));
  member
    .command('raise [LEVEL]')
    .description("raise the cluster's feature level, which enables new features after all members are upgraded (irreversible)")
    .option('--dry-run', 'check whether the feature level can be raised, without changing it')
    .addHelpText('after', raiseHelp)
    .action(toAction(raiseLevel));
}
