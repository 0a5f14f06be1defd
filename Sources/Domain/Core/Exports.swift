// The domain may not import Foundation or libc. It gets their conversions of text from this target.
@_exported public import GalaText
