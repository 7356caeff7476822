module grove.dev/bench/delay-proxy

go 1.21
