module grove.dev/bench/delay-proxy

go 1.27.0
