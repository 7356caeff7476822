/* Preloaded with `node --require`, so that a replica derives its limits from a container of GROVE_TEST_CONTAINER_MIB. Nothing enforces it. */
'use strict';

// Without a cgroup limit, a replica takes half of the machine's memory.
require('node:os').totalmem = () => 2 * Number(process.env.GROVE_TEST_CONTAINER_MIB) * 1024 * 1024;
