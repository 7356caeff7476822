// @ts-check
/**
 * The tests that a change can affect although they do not import the changed file, because they start it as a program or read it.
 * `npm run test:quick` uses the first row whose `paths` match the start of the file's path. `tests` are prefixes of paths in test/.
 * A file that matches no row selects every test, so build scripts and protocol files need none.
 */

const server = ['smoke/', 'integration/server/loaded-code'];
const replication = [
  ...server,
  'simulation/simulation',
  'integration/replication/',
  'integration/sessions/',
  'compat/upgrade/',
  'chaos/chaos',
];
const storage = [...server, 'integration/storage/', 'integration/fsync-shim/', 'compat/data-directory/'];
const cli = ['integration/cli/', 'compat/programs/released-command', 'smoke/smoke'];
const clients = ['clients/conformance/conformance', 'clients/conformance/ordering', 'compat/public-api/'];
/** For the part of a client that chooses a replica, reconnects and keeps the session alive. */
const failover = ['clients/conformance/', 'clients/examples/', 'compat/public-api/', 'compat/programs/current-clients'];
const python = ['clients/python', 'compat/programs/other-languages', 'compat/programs/behaviour-python'];
const backups = ['smoke/smoke', 'integration/backup/', 'compat/data-directory/backup', 'compat/data-directory/continuous-backup'];
const migration = ['migration/', 'integration/migration/', 'integration/zookeeper/'];
const disturbances = 'integration/replication/disturbances';
const packaging = ['integration/packaging/', 'archive/'];

/**
 * `drivers` limits the conformance tests to the drivers of one language.
 * @type {{ name: string, paths: RegExp, tests: string[], drivers?: string[] }[]}
 */
exports.areas = [
  { name: 'the Python guide', paths: /docs\/guides\/python/, tests: ['clients/python-package', 'repository/links'] },
  { name: 'the gRPC guide', paths: /docs\/guides\/grpc/, tests: ['clients/grpc/guide', 'docs/', 'repository/links'] },
  { name: 'the gRPC examples', paths: /docs\/examples\//, tests: ['clients/grpc/', 'clients/java.test', 'repository/links'] },
  { name: 'the manual', paths: /docs\/|README/, tests: ['docs/', 'integration/recipes/recipes-readme', 'repository/links'] },
  { name: 'other documents', paths: /.*[.]md$/, tests: ['repository/links'] },

  {
    name: 'the examples',
    paths: /packages\/\w+\/examples\//,
    tests: ['clients/examples/', 'clients/go-module', 'clients/java-package', 'clients/python-package'],
  },
  { name: 'the engine', paths: /packages\/(engine|raft)\//, tests: replication },
  { name: 'the tree', paths: /packages\/tree\//, tests: [...server, 'simulation/simulation', 'compat/data-directory/', 'differential/'] },
  { name: 'storage', paths: /packages\/storage\/|services\/replica\/src\/disk\//, tests: [...storage, 'simulation/simulation'] },
  {
    name: 'the wire format',
    paths: /packages\/(wire|http2|platform(?!\/src\/gssapi)|access-policy)\//,
    tests: [...replication, ...clients, 'integration/server/', 'integration/slow-lookups', 'compat/'],
  },
  {
    name: "ZooKeeper's protocol",
    paths: /packages\/(zookeeper-wire|platform)\/|services\/replica\/src\/(zookeeper|kerberos)/,
    tests: [...server, disturbances, 'integration/zookeeper/', 'integration/migration/', 'clients/zookeeper/', 'differential/'],
  },
  {
    name: 'backups',
    paths: /packages\/backup\/|services\/replica\/src\/(backup|recovery)|services\/cli\/src\/commands\/backup\//,
    tests: backups,
  },
  {
    name: 'the history',
    paths: /packages\/(history|subtree)\/|services\/replica\/src\/(history|query)/,
    tests: [...server, 'integration/history/', 'integration/cli/history', 'integration/cli/subtree', 'compat/data-directory/opens-intact'],
  },
  { name: 'migration', paths: /packages\/migration\/|services\/cli\/src\/(commands\/(migrate|copy)\/|zookeeper\/)/, tests: migration },
  {
    name: 'metrics and findings',
    paths: /packages\/diagnosis\/|services\/replica\/src\/(diagnostics|telemetry)\//,
    tests: [...server, 'integration/server/metrics', 'integration/server/request-metrics', 'integration/cli/diagnosis', 'deploy/alerts'],
  },
  {
    name: 'deployment',
    paths: /deploy\/(helm|kubernetes|prometheus|grafana|compose|systemd)\/|services\/replica\/src\/kubernetes\//,
    tests: ['deploy/', 'archive/service-files', 'compat/programs/helm-values', 'kubernetes/'],
  },
  {
    name: 'the replica',
    paths: /services\/replica\/src\/|test\/cluster\/(code-cache|environment)/,
    tests: [
      ...replication,
      'integration/server/',
      'integration/proxies/',
      'clients/grpc/',
      'clients/java.test',
      'integration/slow-lookups',
      'access/',
      'compat/programs/released-settings',
    ],
  },
  { name: 'the local cluster', paths: /packages\/local-cluster\/|deploy\/local\//, tests: [...packaging, 'compat/upgrade/local-cluster'] },

  {
    name: 'the console',
    paths: /packages\/console\/|services\/cli\/src\/commands\/console\//,
    tests: ['browser/', 'integration/cli/console'],
  },
  { name: 'membership commands', paths: /services\/cli\/src\/commands\/member\//, tests: [...cli, 'integration/replication/member'] },
  { name: 'access commands', paths: /services\/cli\/src\/commands\/(access|acl)\//, tests: [...cli, 'access/'] },
  { name: 'the CLI', paths: /services\/cli\/src\//, tests: cli },
  {
    name: 'locks and recipes',
    paths: /packages\/(recipes|typescript\/src\/recipes)\/|services\/replica\/src\/recipes\//,
    tests: [
      ...clients,
      'clients/examples/',
      'integration/recipes/',
      'integration/cli/lock',
      'integration/cli/register',
      'compat/programs/mixed-recipes',
      'compat/programs/behaviour',
    ],
  },
  {
    name: 'the TypeScript client',
    paths: /packages\/typescript\//,
    tests: [
      ...failover,
      'smoke/',
      'integration/sessions/',
      'integration/recipes/',
      'compat/programs/every-call',
      'compat/programs/behaviour-typescript',
    ],
  },
  {
    name: 'failover in the Python client',
    paths:
      /packages\/python\/src\/grovekeeper\/(_session\/|_core\/(cluster|connection|keep_alive|link|progress|retries|route|search|session))/,
    tests: [...python, ...failover],
    drivers: ['python', 'asyncio'],
  },
  { name: 'the Python client', paths: /packages\/python\//, tests: [...python, ...clients], drivers: ['python', 'asyncio'] },
  {
    name: 'the Go client',
    paths: /packages\/go\//,
    tests: [...failover, 'clients/go-module', 'compat/programs/other-languages', 'compat/programs/behaviour-go'],
  },
  {
    name: 'the Java client',
    paths: /packages\/java\/client\//,
    tests: [
      ...failover,
      'clients/java-package',
      'clients/java-hosts',
      'clients/java-late-writes',
      'clients/java-packaging',
      'clients/java-moved-replica',
    ],
  },
  {
    name: 'the Spring Boot starter',
    paths: /packages\/java\/spring-boot-starter\//,
    tests: ['clients/java-package', 'clients/examples/spring-boot'],
  },
  { name: 'the JUnit extension', paths: /packages\/java\//, tests: ['clients/java-package'] },
  { name: 'the disturbances suite', paths: /test\/bench\/(disturbances\/|hub|targets\/)/, tests: ['bench/', disturbances] },
  { name: 'workflows', paths: /[.]github\/|[.]ci\//, tests: ['repository/'] },
];
