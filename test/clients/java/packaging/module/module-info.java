module example {
    requires grovekeeper;
}
