import { DigestSources } from './digest-sources';

test.each([
  ['two independent replicas', {}, [1, 2], true],
  ['a replica and its copy', { 2: 1 }, [1, 2], false],
  ['a copy and an independent replica', { 2: 1 }, [2, 3], true],
  ['a replica and one of its two copies', { 2: 1, 3: 1 }, [1, 2], false],
  ['two copies without their source', { 2: 1, 3: 1 }, [2, 3], false],
  ['a replica and both of its copies', { 2: 1, 3: 1 }, [1, 2, 3], true],
])('P11: whether %s are a majority of three', (_, sources, agreeing, expected) => {
  const digestSources = new DigestSources();
  for (const [replica, source] of Object.entries<number>(sources)) digestSources.setSource(Number(replica), source);
  expect(digestSources.isMajority(agreeing, [1, 2, 3], [1, 2, 3])).toBe(expected);
});

test.each([
  ['two independent voters', {}, [1, 2], [1, 2], true],
  ['a sole voter', {}, [1], [1], true],
  ['a sole voter that is a copy', { 1: 3 }, [1], [1], false],
  ['a voter and its copy', { 2: 1 }, [1, 2], [1, 2], false],
  ['a voter, its copy and the independent learner', { 2: 1 }, [1, 2], [1, 2, 3], true],
  ['a voter and both of its copies', { 2: 1, 3: 1 }, [1, 2], [1, 2, 3], true],
  ['one of two voters and the learner', {}, [1, 2], [1, 3], false],
])('P11: whether %s can decide if replica 3 is a learner', (_, sources, voters, agreeing, expected) => {
  const digestSources = new DigestSources();
  for (const [replica, source] of Object.entries<number>(sources)) digestSources.setSource(Number(replica), source);
  expect(digestSources.isMajority(agreeing, voters, [...voters, 3])).toBe(expected);
});
